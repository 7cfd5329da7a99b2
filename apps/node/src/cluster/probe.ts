/**
 * Asks every peer again and again whether it is there. The answers tell people who is up, the clock fence what time it
 * is elsewhere, and the health service when a quorum was seen. No
 * coordinator skips a peer because of them.
 */
import { hasCode } from '@kv/errors';

import { probeFailuresMax } from '../limits.js';
import type { Timing } from '../options.js';
import type { Logger, Timers } from '../ports.js';
import type { MemberLiveness } from './members.js';

export interface ProbedPeer {
  readonly id: string;
  readonly number: number;
  /** Resolves once this very member of this cluster has answered. */
  ping(): Promise<void>;
}

export interface ProbePorts {
  readonly timers: Timers;
  readonly logger: Logger;
  onAnswer(peer: ProbedPeer): void;
  onSilence(peer: ProbedPeer): void;
  /** While false, peers are asked more often. */
  isSettled(): boolean;
}

interface Watched {
  readonly peer: ProbedPeer;
  state: MemberLiveness;
  failures: number;
  isStopped: boolean;
  cancelTimer: () => void;
}

export type ProbeTiming = Pick<Timing, 'probeIntervalMs' | 'probeIntervalAtStartMs'>;

export class Probe {
  readonly #timing: ProbeTiming;
  readonly #ports: ProbePorts;
  #watched = new Map<number, Watched>();

  constructor(timing: ProbeTiming, ports: ProbePorts) {
    this.#timing = timing;
    this.#ports = ports;
  }

  /** From now on these, beginning at once. What is known of them stays. */
  watch(peers: readonly ProbedPeer[]): void {
    this.stop();
    const before = this.#watched;
    this.#watched = new Map();
    for (const peer of peers) {
      const { state = 'down', failures = 0 } = before.get(peer.number) ?? {};
      const entry: Watched = { peer, state, failures, isStopped: false, cancelTimer: () => undefined };
      this.#watched.set(peer.number, entry);
      void this.#ask(entry);
    }
  }

  stateOf(member: number): MemberLiveness {
    return this.#watched.get(member)?.state ?? 'down';
  }

  stop(): void {
    for (const entry of this.#watched.values()) {
      entry.isStopped = true;
      entry.cancelTimer();
    }
  }

  async #ask(entry: Watched): Promise<void> {
    const { probeIntervalMs, probeIntervalAtStartMs } = this.#timing;
    try {
      await entry.peer.ping();
      if (!entry.isStopped) this.#answered(entry);
    } catch (error) {
      if (!entry.isStopped) this.#silent(entry, error);
    }
    if (entry.isStopped) return;
    const delayMs = this.#ports.isSettled() ? probeIntervalMs : probeIntervalAtStartMs;
    entry.cancelTimer = this.#ports.timers.after(delayMs, () => void this.#ask(entry));
  }

  #answered(entry: Watched): void {
    if (entry.state === 'down') this.#ports.logger.info({ peer: entry.peer.id }, 'peer is up');
    entry.state = 'up';
    entry.failures = 0;
    this.#ports.onAnswer(entry.peer);
  }

  #silent(entry: Watched, error: unknown): void {
    const { logger } = this.#ports;
    const facts = { peer: entry.peer.id, reason: error instanceof Error ? error.message : String(error) };
    entry.failures += 1;
    if (entry.state === 'up' && entry.failures >= probeFailuresMax) {
      entry.state = 'down';
      logger.warn(facts, 'peer is down');
    } else if (entry.failures === 1 && hasCode(error, 'wrong-epoch')) {
      logger.error(facts, 'peer belongs to another cluster');
    } else if (entry.failures === 1 && entry.state === 'down') {
      logger.info(facts, 'peer does not answer yet');
    }
    this.#ports.onSilence(entry.peer);
  }
}
