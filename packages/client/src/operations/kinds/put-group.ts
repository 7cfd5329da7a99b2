/**
 * Small puts of different keys, as one operation. The nodes see ordinary puts. In the client they share their
 * attempts, their room in the window and the bounds of their timestamps (protocol rule *Bounds*), which are most of
 * what a put costs there.
 */
import { untraced } from '@kv/arguments';
import type { KvError } from '@kv/errors';
import { type ConsistencyLevel, costOf, kvErrorFromMessage, type OperationResult } from '@kv/proto';

import { operationOverheadBytes } from '../../limits/load.js';
import { QueuedRequest } from '../../nodes/batching/request.js';
import { outcomeOf } from '../../nodes/health/failure.js';
import type { Contact } from '../../nodes/health/member.js';
import type { AttemptEnd } from '../lifecycle/attempt-state.js';
import type { Bounds } from '../lifecycle/operation-traits.js';
import { BoundedWrite } from './bounded-write.js';
import { noAnswer } from './entry.js';
import { PutMessage } from './messages.js';

export class GroupedPut {
  /** Whether a node has acknowledged the put. Without that, it may still have taken effect. */
  isStored = false;
  readonly bytes: number;

  constructor(
    readonly key: Buffer,
    readonly value: Buffer,
    readonly expiresAtMs: number | undefined,
  ) {
    this.bytes = operationOverheadBytes + key.length + value.length;
  }
}

/** An attempt ends when each of its puts has an answer, and the next one has only those that failed. */
export class PutGroup extends BoundedWrite<undefined, true> {
  readonly name = 'putGroup';
  readonly kind = 'write';
  /** The level is QUORUM or ALL. */
  readonly #level: ConsistencyLevel;
  readonly #range = { stampAbove: 0, stampNotAfter: 0 };
  /** The puts that no earlier attempt has stored. */
  #open: readonly GroupedPut[];

  // These fields describe the current attempt.
  #requests: GroupRequest[] = [];
  #answers = 0;
  #hasLeft = false;
  #error: KvError | undefined = undefined;

  /** The group goes to an owner of its first key. */
  constructor(puts: readonly GroupedPut[], bounds: Bounds, level: ConsistencyLevel) {
    const { key } = puts[0]!;
    const bytes = puts.reduce((sum, put) => sum + put.bytes, 0);
    super(key, bytes - operationOverheadBytes - key.length, bounds);
    this.#open = puts;
    this.#level = level;
  }

  override get consistency(): ConsistencyLevel {
    return this.#level;
  }

  override get isUnsent(): boolean {
    return !this.#hasLeft;
  }

  protected override get writtenKeys(): readonly Buffer[] {
    return this.#open.map(({ key }) => key);
  }

  protected override get hasExpiryDate(): boolean {
    return this.#open.some(({ expiresAtMs }) => expiresAtMs !== undefined);
  }

  override costWith(bytes: number): number {
    return this.#open.length * costOf('write', bytes / this.#open.length);
  }

  protected override start({ queue }: Contact): void {
    this.#requests = this.#open.map((put) => new GroupRequest(this, put));
    for (const request of this.#requests) queue.add(request);
  }

  /** The group leaves with its first request, so that its bounds do not age in the queue. */
  requestLeaves(nowMs: number): boolean {
    if (!this.#hasLeft && this.leaves(nowMs)) this.#hasLeft = true;
    return this.#hasLeft;
  }

  protected prepare(nowMs: number): number {
    const waitMs = this.fillBounds(this.#range, nowMs);
    if (waitMs > 0) return waitMs;
    for (const request of this.#requests) {
      const { key, value, expiresAtMs } = request.grouped;
      const ttlMs = expiresAtMs === undefined ? 0 : this.ttlMsUntil(expiresAtMs);
      // A put needs an operation id only to learn the value that it has replaced.
      const put = new PutMessage(key, value, this.consistency, ttlMs, true, noOperationId);
      put.ignoreQuota = true;
      put.stampAbove = this.#range.stampAbove;
      put.stampNotAfter = this.#range.stampNotAfter;
      request.put = put;
      request.timeoutMs = this.timeoutMs;
    }
    return 0;
  }

  requestStored(serverTime: number, nowMs: number): void {
    if (this.#answers === this.#requests.length - 1) this.observeTime(serverTime, nowMs);
    this.#countAnswer(nowMs);
  }

  /**
   * One unknown outcome makes that of the attempt unknown. Otherwise this put could overwrite a later write
   * of its key.
   */
  requestFailed(error: KvError, nowMs: number): void {
    if (this.#error === undefined || outcomeOf(error) === 'unknown') this.#error = error;
    this.#countAnswer(nowMs);
  }

  #countAnswer(nowMs: number): void {
    this.#answers += 1;
    if (this.#answers < this.#requests.length) return;
    if (this.#error === undefined) this.complete(true, nowMs);
    else this.lost(this.#error, nowMs);
  }

  protected override end(end: AttemptEnd): void {
    if (end === 'answered') return;
    this.#open = this.#open.filter(({ isStored }) => !isStored);
    super.end(end);
    for (const request of this.#requests) request.withdrawFrom(this.contact!);
    this.#requests = [];
    this.#answers = 0;
    this.#hasLeft = false;
    this.#error = undefined;
  }

  /** The results go to the group's requests, and never to the group. */
  protected take(): never {
    throw noAnswer();
  }

  protected decode(): undefined {
    return undefined;
  }
}

const noOperationId = Buffer.alloc(0);

/** One put in one attempt of its group. */
class GroupRequest extends QueuedRequest {
  readonly grouped: GroupedPut;
  /** It is unset once the attempt has ended, so that no answer counts towards the next one. */
  #group: PutGroup | undefined;

  constructor(group: PutGroup, grouped: GroupedPut) {
    super(grouped.bytes);
    this.grouped = grouped;
    this.#group = group;
  }

  leaves(nowMs: number): boolean {
    return this.#group?.requestLeaves(nowMs) === true;
  }

  answered({ put, error }: OperationResult, nowMs: number): void {
    if (error !== undefined)
      this.lost(
        untraced(() => kvErrorFromMessage(error)),
        nowMs,
      );
    else if (put === undefined) this.lost(noAnswer(), nowMs);
    else {
      this.grouped.isStored = true;
      this.#group?.requestStored(put.serverTime, nowMs);
    }
  }

  lost(error: KvError, nowMs: number): void {
    this.#group?.requestFailed(error, nowMs);
  }

  withdrawFrom({ queue }: Contact): void {
    this.#group = undefined;
    queue.withdraw(this);
  }
}
