/**
 * Pings every peer at regular intervals. The answers tell people who is up, the clock fence what time it
 * is elsewhere, and the health service when a quorum was seen. `health-monitor.ts` judges from them who is sick.
 *
 * A peer that is not listed (`probe-list.ts`) rests after its answer: it is asked again when its turn comes, or when it is listed again.
 */
import { hasCode } from '@kv/errors';

import { probeRotationMs } from '../../limits.js';
import type { Timing } from '../../options.js';
import type { Logger, Timers } from '../../ports.js';
import type { PeerStates } from './peer-state.js';

export interface ProbedPeer {
  readonly id: string;
  readonly number: number;
  /** Resolves once the expected member of this cluster has answered. */
  ping(): Promise<void>;
}

export interface ProbePorts {
  readonly peerStates: PeerStates;
  readonly timers: Timers;
  readonly logger: Logger;
  onAnswer(peer: ProbedPeer): void;
  onSilence(peer: ProbedPeer): void;
  /** While this returns false, peers are probed more often. */
  isSettled(): boolean;
  /** Returns a test for the peers that currently have to be probed in every interval. */
  probeList(): (member: number) => boolean;
}

interface Probed {
  readonly peer: ProbedPeer;
  isStopped: boolean;
  cancelTimer: () => void;
}

export type ProbeTiming = Pick<Timing, 'probeIntervalMs' | 'probeIntervalAtStartMs'>;

export class Probe {
  readonly #timing: ProbeTiming;
  readonly #ports: ProbePorts;
  #probed: readonly Probed[] = [];
  /** The peers that rest, beginning with the one that has rested longest. */
  readonly #resting = new Set<Probed>();
  #cancelRotation: (() => void) | undefined;

  constructor(timing: ProbeTiming, ports: ProbePorts) {
    this.#timing = timing;
    this.#ports = ports;
  }

  /** Replaces the peers to probe, and probes them at once. */
  start(peers: readonly ProbedPeer[]): void {
    this.stop();
    this.#probed = peers.map((peer) => ({ peer, isStopped: false, cancelTimer: () => undefined }));
    for (const entry of this.#probed) void this.#ask(entry);
  }

  stop(): void {
    for (const entry of this.#probed) {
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
    // The answer may have put other members on the probe list.
    this.#wakeListed();
  }

  #askOrRest(entry: Probed): void {
    if (!this.#ports.isSettled() || this.#ports.probeList()(entry.peer.number)) void this.#ask(entry);
    else {
      this.#resting.add(entry);
      this.#scheduleRotation();
    }
  }

  #wakeListed(): void {
    if (this.#resting.size === 0) return;
    const isListed = this.#ports.probeList();
    this.#wake([...this.#resting].filter(({ peer }) => isListed(peer.number)));
  }

  #scheduleRotation(): void {
    const { probeIntervalMs } = this.#timing;
    this.#cancelRotation ??= this.#ports.timers.after(probeIntervalMs, () => {
      this.#cancelRotation = undefined;
      const count = Math.ceil((this.#resting.size * probeIntervalMs) / probeRotationMs);
      this.#wake([...this.#resting].slice(0, count));
      this.#wakeListed();
      if (this.#resting.size > 0) this.#scheduleRotation();
    });
  }

  #wake(entries: readonly Probed[]): void {
    for (const entry of entries) {
      this.#resting.delete(entry);
      void this.#ask(entry);
    }
  }

  #answered({ peer }: Probed): void {
    const state = this.#ports.peerStates.of(peer.number);
    if (state.isDown) this.#ports.logger.info({ peer: peer.id }, 'peer is up');
    state.hasBeenUp = true;
    state.failures = 0;
    this.#ports.onAnswer(peer);
  }

  #silent({ peer }: Probed, error: unknown): void {
    const { logger, peerStates } = this.#ports;
    const facts = { peer: peer.id, reason: error instanceof Error ? error.message : String(error) };
    const state = peerStates.of(peer.number);
    const wasDown = state.isDown;
    state.failures += 1;
    if (state.isDown && !wasDown) {
      logger.warn(facts, 'peer is down');
    } else if (state.failures === 1 && hasCode(error, 'wrong-epoch')) {
      logger.error(facts, 'peer belongs to another cluster');
    } else if (state.failures === 1 && wasDown) {
      logger.info(facts, 'peer does not answer yet');
    }
    this.#ports.onSilence(peer);
  }
}
