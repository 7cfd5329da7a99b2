/**
 * Limits the work that clients have in flight on this node (rule 64). More work would finish no sooner: each of its messages would only wait
 * longer for an event loop, until timestamp bounds pass and probes time out. So the limit follows the delay of the event loops. Distance and
 * slow disks delay no loop, and the limit then grows until the CPU is in use.
 *
 * An operation beyond the limit waits, and connections take turns. It is refused if it has not begun in time.
 */
import { KvError } from '@kv/errors';

import {
  boundedWaitMs,
  delayFading,
  lightAfterMs,
  lightClaimFactor,
  loopDelayMsTarget,
  overloadedRetryMs,
  smallCommitWork,
  smallWork,
  workGrowthMax,
  workLimitFirst,
  workLimitIntervalMs,
  workLimitMin,
  workPerTurn,
  workShareMax,
} from '../limits.js';
import type { Clock, LoopDelay, Timers } from '../ports.js';
import type { ClientLoad } from '../security/principal.js';

/** Estimates the work of an operation, in small puts. The figures need only be roughly right, because the limit follows measured time. */
export function workOf(isUpdate: boolean, bytes: number, keys = 1): number {
  const ofKeys = keys > 1 ? 10 + 10 * keys : isUpdate ? 5 : 1;
  return ofKeys + (bytes >>> 12);
}

export interface LimitedOperation {
  /** The estimate of `workOf`. The limit may lower it before the operation runs. */
  work: number;
  /** Whether its client has set an upper bound for its timestamp (rule 11), which allows only a short wait. */
  readonly isBounded: boolean;
  /** Whether it extends a lock. */
  readonly isUrgent?: boolean;
  readonly timeoutMs: number;
  readonly client: ClientLoad | undefined;
  /** Whether its caller has given up. Neither `run` nor `refuse` is called then. */
  readonly isOver: boolean;
  /** Begins the operation, which has to `leave` when it ends. It must not throw. */
  run(waitedMs: number): void;
  refuse(error: KvError): void;
}

export interface WorkLimitPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly loopDelay?: LoopDelay | undefined;
}

/** After this many intervals without an adjustment, the limit and the delay are out of date. */
const quietIntervals = 10;

interface Waiting {
  readonly operation: LimitedOperation;
  readonly sinceMs: number;
}

/** Waiting operations of one connection. Those before `first` have left. */
class Queue {
  waiting: Waiting[] = [];
  first = 0;
  /** The work that it has begun in its current turn. */
  begun = 0;
  /** When its connection last had to wait with more than two operations in flight. */
  crowdedAtMs = -Infinity;

  constructor(public servedAtMs: number) {}

  isLightAt(nowMs: number): boolean {
    return nowMs - this.crowdedAtMs > lightAfterMs;
  }

  /** A queue's claim grows with the time since it was served, but more slowly if its next operation is large. */
  claimAt(nowMs: number): number {
    const factor = this.isLightAt(nowMs) ? lightClaimFactor : 1;
    return (
      (factor * (nowMs - this.servedAtMs)) / Math.max(workPerTurn, this.waiting[this.first]!.operation.work)
    );
  }
}

export class WorkLimit {
  readonly #ports: WorkLimitPorts;
  readonly #limitMin: number;
  /** Bounded operations have a queue of their own, because they cannot wait as long as the others. */
  readonly #queuesOf = new WeakMap<object, { readonly bounded: Queue; readonly others: Queue }>();
  /** The queues that are not empty, in the order of their turns. */
  #queues = new Set<Queue>();
  #limit: number;
  #inFlight = 0;
  /** The operations in flight that have passed the queue, and their work. */
  readonly #passed = new Set<LimitedOperation>();
  #passedWork = 0;
  #adjustedAtMs = -Infinity;
  /** The most work that was in flight lately. It fades with each adjustment. */
  #peak = 0;
  /** The longest delay that was heard of since the last adjustment. */
  #heardDelayMs = 0;
  #heardAtMs = -Infinity;
  #delayMs = 0;
  #isServingDue = false;
  #isSweepDue = false;

  constructor(ports: WorkLimitPorts, limitMin = workLimitMin) {
    this.#ports = ports;
    this.#limitMin = limitMin;
    this.#limit = limitMin;
  }

  /** The delay that the limit follows, or 0 while the node has little work. */
  get delayMs(): number {
    const isRecent = this.nowMs() - this.#adjustedAtMs <= quietIntervals * workLimitIntervalMs;
    return isRecent && this.#inFlight > this.#limitMin / 2 ? this.#delayMs : 0;
  }

  nowMs(): number {
    return this.#ports.clock.monotonicMs();
  }

  /** Runs the operation now or later, or refuses it later. */
  enter(operation: LimitedOperation): void {
    const { work, client } = operation;
    if (this.#inFlight + work > this.#limitMin) this.#adjust();
    if ((this.#queues.size === 0 && this.#fits(operation)) || this.#letPass(operation)) {
      this.#run(operation, 0);
      return;
    }
    const nowMs = this.nowMs();
    let queues = this.#queuesOf.get(client ?? this);
    if (queues === undefined)
      this.#queuesOf.set(client ?? this, (queues = { bounded: new Queue(nowMs), others: new Queue(nowMs) }));
    const queue = operation.isBounded ? queues.bounded : queues.others;
    if ((client?.requestsUnderWay ?? Infinity) > 2)
      queues.bounded.crowdedAtMs = queues.others.crowdedAtMs = nowMs;
    this.#queues.add(queue);
    queue.waiting.push({ operation, sinceMs: nowMs });
    this.#sweepLater();
  }

  leave(operation: LimitedOperation): void {
    this.#inFlight -= operation.work;
    if (this.#passedWork > 0 && this.#passed.delete(operation)) this.#passedWork -= operation.work;
    if (this.#queues.size === 0 || this.#isServingDue) return;
    // The operations of a batch end together, and those that take their places should form a batch again.
    this.#isServingDue = true;
    void Promise.resolve().then(() => this.#serve());
  }

  /** Does `enter` and `leave` for an operation that returns a promise. */
  within<Result>(
    facts: Pick<LimitedOperation, 'work' | 'isBounded' | 'timeoutMs' | 'client'>,
    act: (leftMs: number) => Promise<Result>,
  ): Promise<Result> {
    return new Promise((resolve, refuse) => {
      const run = (waitedMs: number): void =>
        resolve(act(facts.timeoutMs - waitedMs).finally(() => this.leave(operation)));
      const operation = { ...facts, isOver: false, run, refuse };
      this.enter(operation);
    });
  }

  /** Notes a delay outside this event loop: in that of a member which runs updates for this node, or in the queue of a key. */
  heard(delayMs: number): void {
    this.#heardAtMs = this.nowMs();
    if (delayMs > this.#heardDelayMs) this.#heardDelayMs = delayMs;
  }

  /** Notes that an update goes to another member. Until answers tell that member's delay, an idle loop here is no reason to send it more. */
  forwarding(): void {
    if (this.nowMs() - this.#heardAtMs > workLimitIntervalMs)
      this.#heardDelayMs = Math.max(this.#heardDelayMs, loopDelayMsTarget);
  }

  #fits(operation: LimitedOperation): boolean {
    return this.#inFlight - this.#passedWork + this.#countedWork(operation) <= this.#limit;
  }

  /**
   * A connection's only operation passes the queue if it is small. Such operations have a limit of their own, or they could starve the queue.
   * Half of it is kept for the extensions of locks, and for light connections, whose small commits pass too.
   */
  #letPass(operation: LimitedOperation): boolean {
    const { work, client, isUrgent = false } = operation;
    if (!isUrgent && client?.requestsUnderWay !== 1) return false;
    const isPreferred = isUrgent || this.#queuesOf.get(client!)?.bounded.isLightAt(this.nowMs()) !== false;
    if (work > (isPreferred ? smallCommitWork : smallWork)) return false;
    if (this.#passedWork + work > this.#limit / (isPreferred ? 1 : 2)) return false;
    this.#passed.add(operation);
    this.#passedWork += work;
    return true;
  }

  #countedWork({ work }: LimitedOperation): number {
    return Math.min(work, Math.floor(this.#limit * workShareMax));
  }

  #run(operation: LimitedOperation, waitedMs: number): void {
    operation.work = this.#countedWork(operation);
    this.#inFlight += operation.work;
    if (this.#inFlight > this.#peak) this.#peak = this.#inFlight;
    this.#sweepLater();
    operation.run(waitedMs);
  }

  #serve(): void {
    const nowMs = this.nowMs();
    // Deleting a queue and adding it again moves it to the end of the set, where this loop reaches it again.
    for (const queue of this.#queues) {
      if (!this.#giveTurn(queue, nowMs)) break;
      this.#queues.delete(queue);
      if (queue.first < queue.waiting.length) this.#queues.add(queue);
      else queue.first = queue.waiting.length = 0;
    }
    this.#isServingDue = false;
  }

  /** Returns false if the limit has interrupted the turn. */
  #giveTurn(queue: Queue, nowMs: number): boolean {
    for (; queue.first < queue.waiting.length && queue.begun < workPerTurn; queue.first += 1) {
      const next = queue.waiting[queue.first]!;
      if (!keepsWaiting(next, nowMs)) continue;
      if (!this.#fits(next.operation)) return false;
      queue.begun += next.operation.work;
      queue.servedAtMs = nowMs;
      this.#run(next.operation, nowMs - next.sinceMs);
    }
    queue.begun = 0;
    return true;
  }

  #sweepLater(): void {
    if (this.#isSweepDue || (this.#queues.size === 0 && this.#inFlight <= this.#limitMin)) return;
    this.#isSweepDue = true;
    this.#ports.timers.after(workLimitIntervalMs / 4, () => {
      this.#isSweepDue = false;
      const nowMs = this.nowMs();
      for (const queue of this.#queues) {
        queue.waiting = queue.waiting.slice(queue.first).filter((each) => keepsWaiting(each, nowMs));
        queue.first = 0;
        if (queue.waiting.length === 0) this.#queues.delete(queue);
      }
      // A connection that returns after a refusal gets its place back. Otherwise bad luck could refuse it until its deadline.
      this.#queues = new Set([...this.#queues].sort((a, b) => b.claimAt(nowMs) - a.claimAt(nowMs)));
      this.#adjust();
      this.#serve();
      this.#sweepLater();
    });
  }

  #adjust(): void {
    const { clock, loopDelay } = this.#ports;
    const nowMs = clock.monotonicMs();
    const intervals = (nowMs - this.#adjustedAtMs) / workLimitIntervalMs;
    if (intervals < 1) return;
    // A delay fades gradually. Otherwise the limit would grow in each pause between the rounds of one oversized batch.
    const fadedMs = this.#delayMs * delayFading ** intervals;
    this.#delayMs = Math.max(loopDelay?.currentMs() ?? 0, this.#heardDelayMs, fadedMs);
    const factor = Math.max(1 / 2, Math.min(workGrowthMax, loopDelayMsTarget / this.#delayMs));
    // A limit that was not used lately says nothing about what the node can do.
    const proven = this.#queues.size > 0 ? Infinity : Math.max(workLimitFirst, 2 * this.#peak);
    const limit = intervals > quietIntervals ? workLimitFirst : Math.min(this.#limit * factor, proven);
    this.#limit = Math.max(this.#limitMin, limit);
    this.#adjustedAtMs = nowMs;
    this.#peak = Math.max(this.#inFlight, this.#peak * 0.9);
    this.#heardDelayMs = 0;
  }
}

/** Refuses an operation that has waited too long, and returns whether it still waits. */
function keepsWaiting({ operation, sinceMs }: Waiting, nowMs: number): boolean {
  if (operation.isOver) return false;
  const waitMsMax = Math.min(operation.timeoutMs / 2, operation.isBounded ? boundedWaitMs : Infinity);
  if (nowMs - sinceMs <= waitMsMax) return true;
  operation.refuse(overloaded);
  return false;
}

/** All refusals share one error, because making one costs more than a put. */
const overloaded = new KvError('overloaded', 'the cluster is overloaded, so the operation was not begun', {
  outcome: 'not-applied',
  retryAfterMs: overloadedRetryMs,
});
