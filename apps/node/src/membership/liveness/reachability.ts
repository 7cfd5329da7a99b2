/**
 * Tells a machine that is gone or cut off from a process that is only busy or paused (rule *Reachability*). While a probe is
 * late, a reachability check opens TCP connections to the peer. The peer's kernel answers them, whatever its process is doing.
 */
import { nearerByMs } from '@kv/streams';

import {
  reachabilityAttemptMs,
  reachabilityAttemptsMax,
  reachabilityDistrustMs,
  reachabilityPauseMsPerPeer,
  reachabilitySilenceMs,
} from '../../limits.js';
import type { Clock, Timers } from '../../ports.js';
import type { PeerMachine } from '../../transport.js';
import type { PeerState } from './peer-state.js';

export interface CheckedPeer {
  readonly state: PeerState;
  readonly machine: PeerMachine;
  /** The number of members that may check this peer. */
  readonly checkers: number;
  readonly onUnreachable: () => void;
}

export interface ReachabilityPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
}

/** Watches a peer for as long as one probe is in flight. */
export class ReachabilityCheck {
  readonly #peer: CheckedPeer;
  readonly #ports: ReachabilityPorts;
  /** Each attempt to connect has a function that gives it up. */
  readonly #attempts: (() => void)[] = [];
  #arrivals: number | undefined;
  #hasFailed = false;
  #cancelTimer: (() => void) | undefined;

  constructor(peer: CheckedPeer, ports: ReachabilityPorts) {
    this.#peer = peer;
    this.#ports = ports;
    const { distance, isUnreachable } = peer.state;
    if (distance.estimateMs < nearerByMs && !isUnreachable) this.#awaitSilence();
  }

  /** If the probe was answered after all, the link is slow or unsteady, and further checks would only cause more failovers. */
  end({ isAnswered }: { readonly isAnswered: boolean }): void {
    this.#stop();
    if (isAnswered && this.#hasFailed)
      this.#peer.state.nextCheckAtMs = this.#ports.clock.monotonicMs() + reachabilityDistrustMs;
  }

  #awaitSilence(): void {
    const { clock, timers } = this.#ports;
    this.#stop();
    this.#arrivals = this.#peer.machine.arrivals;
    if (this.#arrivals === undefined) return;
    const waitMs = Math.max(reachabilitySilenceMs, this.#peer.state.nextCheckAtMs - clock.monotonicMs());
    this.#cancelTimer = timers.after(waitMs, () => this.#step());
  }

  /** Each attempt has a timer of its own, so a pause of this process costs only one of them. */
  #step(): void {
    const { state, machine, checkers, onUnreachable } = this.#peer;
    const nowMs = this.#ports.clock.monotonicMs();
    const mustPause = this.#attempts.length === 0 && nowMs < state.nextCheckAtMs;
    if (mustPause || machine.arrivals !== this.#arrivals) this.#awaitSilence();
    else if (this.#attempts.length < reachabilityAttemptsMax) {
      state.nextCheckAtMs = nowMs + checkers * reachabilityPauseMsPerPeer;
      this.#attempts.push(machine.tryToConnect(() => this.#awaitSilence()));
      this.#cancelTimer = this.#ports.timers.after(reachabilityAttemptMs, () => this.#step());
    } else {
      this.#stop();
      this.#hasFailed = true;
      onUnreachable();
    }
  }

  #stop(): void {
    this.#cancelTimer?.();
    for (const giveUp of this.#attempts.splice(0)) giveUp();
  }
}
