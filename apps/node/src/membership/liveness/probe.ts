/**
 * Pings every peer at regular intervals. The answers tell people who is up, the clock fence what time it
 * is elsewhere, and the health service when a quorum was seen. `health-monitor.ts` judges from them who is sick.
 *
 * A peer that is not watched (`watch-list.ts`) rests after its answer: it is asked again when its turn comes, or when it is watched again.
 */
import { hasCode } from '@kv/errors';

import { probeFailuresMax, probeRotationMs } from '../../limits.js';
import type { Timing } from '../../options.js';
import type { Logger, Timers } from '../../ports.js';
import type { MemberLiveness } from '../views/members.js';

export interface ProbedPeer {
  readonly id: string;
  readonly number: number;
  /** Resolves once the expected member of this cluster has answered. */
  ping(): Promise<void>;
}

export interface ProbePorts {
  readonly timers: Timers;
  readonly logger: Logger;
  onAnswer(peer: ProbedPeer): void;
  onSilence(peer: ProbedPeer): void;
  /** While this returns false, peers are probed more often. */
  isSettled(): boolean;
  /** Returns a test for the peers that currently have to be probed in every interval. */
  watchList(): (member: number) => boolean;
}

interface Probed {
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
  #probed = new Map<number, Probed>();
  /** The peers that rest, beginning with the one that has rested longest. */
  readonly #resting = new Set<Probed>();
  #cancelRotation: (() => void) | undefined;

  constructor(timing: ProbeTiming, ports: ProbePorts) {
    this.#timing = timing;
    this.#ports = ports;
  }

  /** Replaces the peers to probe, and probes them at once. Known peers keep their state. */
  watch(peers: readonly ProbedPeer[]): void {
    this.stop();
    const before = this.#probed;
    this.#probed = new Map();
    for (const peer of peers) {
      const { state = 'down', failures = 0 } = before.get(peer.number) ?? {};
      const entry: Probed = { peer, state, failures, isStopped: false, cancelTimer: () => undefined };
      this.#probed.set(peer.number, entry);
      void this.#ask(entry);
    }
  }

  stateOf(member: number): MemberLiveness {
    return this.#probed.get(member)?.state ?? 'down';
  }

  stop(): void {
    for (const entry of this.#probed.values()) {
      entry.isStopped = true;
      entry.cancelTimer();
    }
    this.#resting.clear();
    this.#cancelRotation?.();
    this.#cancelRotation = undefined;
  }

  async #ask(entry: Probed): Promise<void> {
    const { probeIntervalMs, probeIntervalAtStartMs } = this.#timing;
    try {
      await entry.peer.ping();
      if (!entry.isStopped) this.#answered(entry);
    } catch (error) {
      if (!entry.isStopped) this.#silent(entry, error);
    }
    if (entry.isStopped) return;
    const delayMs = this.#ports.isSettled() ? probeIntervalMs : probeIntervalAtStartMs;
    entry.cancelTimer = this.#ports.timers.after(delayMs, () => this.#askOrRest(entry));
    // The answer may have put other members on the watch list.
    this.#wakeWatched();
  }

  #askOrRest(entry: Probed): void {
    if (!this.#ports.isSettled() || this.#ports.watchList()(entry.peer.number)) void this.#ask(entry);
    else {
      this.#resting.add(entry);
      this.#scheduleRotation();
    }
  }

  #wakeWatched(): void {
    if (this.#resting.size === 0) return;
    const isWatched = this.#ports.watchList();
    this.#wake([...this.#resting].filter(({ peer }) => isWatched(peer.number)));
  }

  #scheduleRotation(): void {
    const { probeIntervalMs } = this.#timing;
    this.#cancelRotation ??= this.#ports.timers.after(probeIntervalMs, () => {
      this.#cancelRotation = undefined;
      const count = Math.ceil((this.#resting.size * probeIntervalMs) / probeRotationMs);
      this.#wake([...this.#resting].slice(0, count));
      this.#wakeWatched();
      if (this.#resting.size > 0) this.#scheduleRotation();
    });
  }

  #wake(entries: readonly Probed[]): void {
    for (const entry of entries) {
      this.#resting.delete(entry);
      void this.#ask(entry);
    }
  }

  #answered(entry: Probed): void {
    if (entry.state === 'down') this.#ports.logger.info({ peer: entry.peer.id }, 'peer is up');
    entry.state = 'up';
    entry.failures = 0;
    this.#ports.onAnswer(entry.peer);
  }

  #silent(entry: Probed, error: unknown): void {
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
