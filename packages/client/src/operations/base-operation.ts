/**
 * One operation: the message that travels, and all that is known of its attempts. One object, without a timer, a signal or a promise of
 * its own, since every operation pays for each of them. Its steps, in order:
 *
 * 1. `Attempts.begin` chooses an owner of its key (`routing/`), and `start` puts it into that node's queue (`batching/`).
 * 2. `leaves`: the queue would send it now. While little is under way two owners are asked instead (`routing/two-owners.ts`); else `prepare`
 *    fills in what its message says, such as the bounds of a write's timestamp (`retries/timestamp-bounds.ts`).
 * 3. `answered`: `take` reads the result, and `decode` makes of it what the caller gets.
 * 4. `lost` or `expire`: the attempt failed, and `Attempts` tries again until the deadline.
 */
import { KvError, type Outcome, toKvError } from '@kv/errors';
import { kvErrorFromMessage, type OperationResult } from '@kv/proto';

import { QueuedRequest } from '../batching/request.js';
import type { Contact } from '../discovery/member.js';
import { operationOverheadBytes, twoOwnersTimeoutMs } from '../limits.js';
import type { Attempts } from '../retries/attempts.js';
import { outcomeOf } from '../retries/failure.js';
import type { Routed } from '../routing/router.js';
import { Pair, type PairOwner, type Question } from '../routing/two-owners.js';

/** Who waits for it. `place` tells apart what waits for many. */
export interface Waiter<T> {
  readonly resolve: (value: T, place: number) => void;
  readonly reject: (reason: unknown, place: number) => void;
}

/** Of the whole operation. */
export interface Bounds {
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** `seeking`: no node is known to answer. `pausing`: before the next attempt. */
export type OperationState = 'seeking' | 'sent' | 'pausing' | 'over';

/**
 * How an operation differs while no node can be used. `patience`: it waits until its deadline, even in a known outage. `any-cluster`: it
 * asks an endpoint of whichever cluster, since tools have to describe what they find.
 */
export type Needs = 'patience' | 'any-cluster';

/** @typeParam T what its caller gets @typeParam R what a node answers */
export abstract class Operation<T = unknown, R = unknown>
  extends QueuedRequest
  implements Routed, PairOwner<R>
{
  readonly key: Buffer;
  readonly bounds: Bounds;
  onAbort: (() => void) | undefined = undefined;
  /** Of `never`: operations of all results are in one list. */
  #resolve: Waiter<never>['resolve'] = noWaiter;
  #reject: Waiter<never>['reject'] = noWaiter;
  #place = 0;

  /** The router's. */
  slot = -1;

  // Of `Attempts`.
  attempts: Attempts | undefined = undefined;
  state: OperationState = 'pausing';
  /** By the monotonic clock, as all times. */
  beganAtMs = 0;
  endsAtMs = 0;
  /** When its attempt is over, or its pause. */
  dueAtMs = 0;
  contact: Contact | undefined = undefined;
  /** Of its first attempt. */
  endpoint: string | undefined = undefined;
  /** Whom to ask at first, whoever owns its key. */
  first: Contact | undefined = undefined;
  failures = 0;
  /** The one that says most. */
  failure: KvError | undefined = undefined;
  isRetry = false;
  /** While two owners are asked. */
  #pair: Pair<R> | undefined = undefined;
  #isCoordinated = false;
  before: this | undefined = undefined;
  after: this | undefined = undefined;

  constructor(key: Buffer, valueBytes: number, bounds: Bounds) {
    super(operationOverheadBytes + key.length + valueBytes);
    this.key = key;
    this.bounds = bounds;
  }

  /** `get`, `put`, `delete`, or of what else an error speaks. */
  abstract readonly name: string;
  /** As diagnostics tell it. */
  abstract readonly kind: 'read' | 'ticket' | 'write';

  /** What may have happened, over all attempts so far (protocol rule 12). Undefined for what writes nothing. */
  get outcome(): Outcome | undefined {
    return undefined;
  }

  get isWrite(): boolean {
    return false;
  }

  get isUpdate(): boolean {
    return false;
  }

  /** Whether it may be sent again, without a fence, after an attempt whose outcome is unknown (protocol rule 31). */
  get isRepeatable(): boolean {
    return true;
  }

  /** Whether another attempt may follow those so far. */
  get isRetried(): boolean {
    return true;
  }

  /** Whether its next attempt has to find out what became of the last one (protocol rule 58). */
  get needsFence(): boolean {
    return false;
  }

  get needs(): Needs | undefined {
    return undefined;
  }

  /** Fills in what its message says. @returns how long it has to wait before it can leave, in milliseconds */
  protected abstract prepare(nowMs: number): number;
  /** The response; undefined if there is more to do, and it was sent again. @throws KvError if it is none */
  protected abstract take(result: OperationResult, nowMs: number): R | undefined;
  /** @throws KvError */
  protected abstract decode(response: R): T;

  /** Before it begins. */
  awaitedBy({ resolve, reject }: Waiter<T>, place: number): void {
    this.#resolve = resolve;
    this.#reject = reject;
    this.#place = place;
  }

  reject(reason: unknown): void {
    this.#reject(reason, this.#place);
  }

  /** An attempt begins. */
  start(contact: Contact): void {
    contact.queue.add(this);
  }

  leaves(nowMs: number): boolean {
    this.timeoutMs = Math.max(1, Math.ceil(this.dueAtMs - nowMs));
    if (this.isForTwo && !this.#isCoordinated && this.#askTwo(nowMs)) return false;
    let waitMs: number;
    try {
      waitMs = this.prepare(nowMs);
    } catch (error) {
      this.lost(toKvError(error), nowMs);
      return false;
    }
    if (waitMs === 0) return true;
    this.attempts!.postpone(this, waitMs, nowMs);
    return false;
  }

  /** Whether it is such that two owners may be asked. */
  protected get isForTwo(): boolean {
    return false;
  }

  /** What they are asked; undefined: a node shall coordinate all the same. */
  protected questionForTwo?(second: Contact, nowMs: number): Question<R> | undefined;

  /** Only now, since it depends on how many leave together. @returns whether it was worth it */
  #askTwo(nowMs: number): boolean {
    const contact = this.contact!;
    const second = this.attempts!.ports.twoOwners.secondFor(this, contact, nowMs);
    const question = second && this.questionForTwo?.(second, nowMs);
    if (question === undefined) return false;
    this.#pair = new Pair(this, [contact, second!], question);
    this.attempts!.hurry(this, twoOwnersTimeoutMs, nowMs);
    return true;
  }

  answered(result: OperationResult, nowMs: number): void {
    if (result.error !== undefined) {
      this.lost(kvErrorFromMessage(result.error), nowMs);
      return;
    }
    let response: R | undefined;
    try {
      response = this.take(result, nowMs);
    } catch (error) {
      this.lost(toKvError(error), nowMs);
      return;
    }
    if (response !== undefined) this.complete(response, nowMs);
  }

  /** Undefined: two owners do not say the same, or not both say anything. */
  answeredByTwo(response: R | undefined, nowMs: number): void {
    if (response === undefined) this.#coordinate({ isTimedOut: false }, nowMs);
    else this.complete(response, nowMs);
  }

  /** It is over, and has succeeded if the response is worth anything. */
  protected complete(response: R, nowMs: number): void {
    let value: T;
    try {
      value = this.decode(response);
    } catch (error) {
      this.attempts!.settle(this, error, nowMs);
      this.reject(error);
      return;
    }
    this.attempts!.settle(this, undefined, nowMs);
    this.#resolve(value as never, this.#place);
  }

  lost(error: KvError, nowMs: number): void {
    this.attempts!.failed(this, error, nowMs);
  }

  /** The time of the attempt is over. */
  expire(nowMs: number): void {
    if (this.#pair !== undefined && nowMs < this.endsAtMs) {
      this.#coordinate({ isTimedOut: true }, nowMs);
      return;
    }
    const { queue } = this.contact!;
    const isAnswering = nowMs - queue.heardAtMs < this.bounds.timeoutMs / 4;
    // A retry would blame a node that is only busy, and begin at the end of another queue.
    if (isAnswering && queue.isWaiting(this) && nowMs < this.endsAtMs) {
      this.attempts!.extend(this, nowMs);
      return;
    }
    const outcome = this.isUnsent ? 'not-applied' : undefined;
    const timeoutMs = Math.round(nowMs - this.beganAtMs);
    this.lost(new KvError('timeout', `no answer within ${timeoutMs} ms`, { outcome }), nowMs);
  }

  /** Two owners alone do not do: a node has to see to it. */
  #coordinate(how: { readonly isTimedOut: boolean }, nowMs: number): void {
    const pair = this.#pair!;
    const attempts = this.attempts!;
    attempts.ports.twoOwners.disagreed(how, nowMs);
    if (pair.failure !== undefined) {
      attempts.failed(this, pair.failure, nowMs);
      return;
    }
    if (pair.mayHaveEffect) this.abandon();
    this.#pair = undefined;
    pair.withdraw();
    this.#isCoordinated = true;
    attempts.send(this, pair.coordinator, nowMs);
  }

  /** The attempt is over. */
  end(end: AttemptEnd): void {
    const pair = this.#pair;
    if (end !== 'answered') {
      const isByItself = pair === undefined && end !== 'given-up';
      const isUnknown = isByItself ? outcomeOf(end) === 'unknown' : !this.isUnsent;
      if (isUnknown) this.abandon();
      this.contact!.queue.withdraw(this);
    }
    this.#pair = undefined;
    if (pair === undefined) return;
    this.#isCoordinated = true;
    pair.withdraw();
  }

  /** Nothing of the attempt has taken effect, or will. */
  get isUnsent(): boolean {
    return this.#pair === undefined ? this.batch === undefined : !this.#pair.mayHaveEffect;
  }

  /** Nobody knows what became of the attempt. */
  protected abandon(): void {
    // Reading leaves nothing behind.
  }
}

/** How an attempt ended: answered, failed with this error, or given up. */
export type AttemptEnd = 'answered' | 'given-up' | KvError;

function noWaiter(): void {
  // It has not begun.
}
