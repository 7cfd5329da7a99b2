/**
 * Limits the keys whose updates this node runs at once, forwarded ones included (rule *Ballot limit*).
 *
 * The work limit does not protect a slow home from the start of a burst. Each node admits its first updates before it knows the home's
 * speed, and forwards them. A home that began them all would answer no probe and no check for seconds, and count as silent.
 *
 * So the limit starts low, and doubles each millisecond while the event loop stays prompt. Keys that wait for far peers, slow disks
 * or a lost quorum delay no loop, so the limit soon grows past them.
 */
import { KvError } from '@kv/errors';

import {
  boundedWaitMs,
  loopDelayMsTarget,
  overloadedRetryMs,
  workGrowthMax,
  workLimitIntervalMs,
} from '../limits.js';
import type { Clock, Timers } from '../ports.js';
import { quietMs } from './limit-controller.js';

/** A home always runs the updates of this many keys at once, and adjusts that limit at each tick while it has more. */
export const ballotLimitMin = 16;
export const ballotTickMs = 1;

/** A forwarded commit counts as this many keys, because a commit of two keys costs as much as this many updates. */
const ballotPlacesOfCommit = 6;

/** After a longer tick the ballot limit grows only slowly. The work limit keeps the ticks of a fast node shorter than this. */
const ballotTickMsPrompt = 2 * loopDelayMsTarget;

/** A longer tick lowers the ballot limit. A container's CPU limit alone stops a process for less than this. */
export const ballotTickMsMax = 100;

/** A tick that begins keys at this rate proves that the node is fast, so an earlier long tick was only a pause of the process. */
const fastKeysPerMs = 3;

export interface BallotLimitPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Pick<Timers, 'after'>;
  /** Returns whether new ballots have to wait for the clock's ceiling. They have then not used the CPU yet, so a prompt loop proves nothing. */
  readonly isRaisingCeiling: () => boolean;
  /** Returns the time to allow for a round trip to the farthest peer, or 0 on a local network. */
  readonly travelMs: () => number;
}

interface Waiting {
  readonly places: number;
  readonly sinceMs: number;
  readonly begin: () => void;
  readonly refuse: (error: KvError) => void;
  wasRefused?: boolean;
}

export class BallotLimit {
  readonly #ports: BallotLimitPorts;
  /** The keys that wait, oldest first. */
  readonly #waiting = new Set<Waiting>();
  #limit = ballotLimitMin;
  #running = 0;
  #keysInTick = 0;
  #isTickDue = false;
  #tickedAtMs = -Infinity;
  #delayedAtMs = -Infinity;

  constructor(ports: BallotLimitPorts) {
    this.#ports = ports;
  }

  /**
   * Resolves once a key may run its updates, or returns undefined if it may do so now. The key has to `leave` afterwards.
   *
   * @param refuse Is called while load keeps the key waiting too long for a write with an upper bound. The key keeps its place.
   */
  enter(refuse: Waiting['refuse'], places = 1): Promise<void> | undefined {
    if (this.#running >= ballotLimitMin) this.#tickLater();
    if (this.#running < this.#limit) {
      this.#running += places;
      this.#keysInTick += 1;
      return undefined;
    }
    const sinceMs = this.#ports.clock.monotonicMs();
    return new Promise((begin) => this.#waiting.add({ places, sinceMs, begin, refuse }));
  }

  leave(places = 1): void {
    this.#running -= places;
    this.#serve();
  }

  /** Runs the prepares of a commit that another member coordinates, or rejects as `overloaded` without beginning them. */
  prepare<Result>(act: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      let isRefused = false;
      const refuse = (error: KvError): void => {
        isRefused = true;
        reject(error);
      };
      const leave = (): void => this.leave(ballotPlacesOfCommit);
      const begin = (): void => (isRefused ? leave() : resolve(act().finally(leave)));
      const turn = this.enter(refuse, ballotPlacesOfCommit);
      if (turn === undefined) begin();
      else void turn.then(begin);
    });
  }

  #serve(): void {
    for (const next of this.#waiting) {
      if (this.#running >= this.#limit) return;
      this.#waiting.delete(next);
      this.#running += next.places;
      // A refused key may have no work left, so it proves no speed.
      if (next.wasRefused !== true) this.#keysInTick += 1;
      next.begin();
    }
  }

  #tickLater(): void {
    if (this.#isTickDue) return;
    this.#isTickDue = true;
    const { clock, timers } = this.#ports;
    const sinceMs = clock.monotonicMs();
    this.#keysInTick = 0;
    if (sinceMs - this.#tickedAtMs > quietMs) this.#limit = ballotLimitMin;
    timers.after(ballotTickMs, () => {
      this.#isTickDue = false;
      const nowMs = clock.monotonicMs();
      this.#tickedAtMs = nowMs;
      this.#adjust(nowMs - sinceMs, nowMs);
      if (this.#running >= ballotLimitMin) this.#tickLater();
      this.#serve();
    });
  }

  #adjust(tickMs: number, nowMs: number): void {
    const isRaisingCeiling = this.#ports.isRaisingCeiling();
    if (tickMs > ballotTickMsPrompt) this.#delayedAtMs = nowMs;
    else if (!isRaisingCeiling && this.#keysInTick >= fastKeysPerMs * Math.max(tickMs, ballotTickMs))
      this.#delayedAtMs = -Infinity;
    const isBusy = nowMs - this.#delayedAtMs <= quietMs;
    // Far peers answer in large batches, and the limit has to cover their round trips. Otherwise the CPU would idle after each long tick.
    const tickMsMax = ballotTickMsMax + Math.min(ballotTickMsMax, this.#ports.travelMs());
    if (tickMs > tickMsMax)
      this.#limit = Math.max(ballotLimitMin, this.#limit * Math.max(1 / 2, tickMsMax / tickMs));
    else if (this.#waiting.size > 0)
      this.#limit *= isBusy || isRaisingCeiling ? workGrowthMax ** (tickMs / workLimitIntervalMs) : 2;
    if (isBusy) this.#refuseOverdue(nowMs);
  }

  #refuseOverdue(nowMs: number): void {
    for (const waiting of this.#waiting) {
      if (nowMs - waiting.sinceMs <= boundedWaitMs) return;
      waiting.wasRefused = true;
      waiting.refuse(overloaded);
    }
  }
}

const overloaded = new KvError('overloaded', 'the cluster is overloaded, so the update was not begun', {
  outcome: 'not-applied',
  retryAfterMs: overloadedRetryMs,
});
