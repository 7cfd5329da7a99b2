import type { Outcome } from '@kv/errors';
import type { FenceRequest } from '@kv/proto';

import { checkedLifetimeMs, expiredTtlMs, wallClockOf } from '../arguments/lifetime.js';
import { type Divided, Part } from '../batching/part.js';
import type { Contact } from '../discovery/member.js';
import { attemptsMax } from '../retries/failure.js';
import { roomInMs, type TimestampBounds } from '../retries/timestamp-bounds.js';
import { type AttemptEnd, Operation } from './base-operation.js';

/** The part of a request that says which timestamps its version may have. */
interface BoundedRequest {
  stampAbove?: number | undefined;
  stampNotAfter?: number | undefined;
  readonly ifVersion?: { readonly timestamp: number } | undefined;
}

/**
 * An operation that writes. Each attempt carries bounds for its timestamp (protocol rule 11), so that an attempt which was given
 * up cannot overwrite what this client writes later.
 *
 * An update must not simply be repeated after an unknown outcome. Its next attempt is a fence (rule 58), which closes the range between those
 * bounds and tells whether the key was written in it. If it was not, the update is sent again. If it was, the outcome stays unknown.
 */
export abstract class BoundedWrite<T, R> extends Operation<T, R> implements Divided {
  /** Some attempt may have taken effect, as a version up to the lower bound of the next one. */
  protected mayHaveEffect = false;
  /** The highest timestamp that the attempt in flight may get. */
  protected upper = 0;
  #lower = 0;
  /** The lower bound of the attempt in flight. */
  #above = 0;
  /** Set from the unknown outcome of an update until a fence has answered. */
  #fence: FenceRequest | undefined = undefined;
  #fencePart: Part | undefined = undefined;
  #expiresAtMs: number | undefined = undefined;

  protected abstract get timestamps(): TimestampBounds;

  /** The keys that the bounds protect, if they are not just `key`. */
  protected get writtenKeys(): readonly Buffer[] | undefined {
    return undefined;
  }

  /** How many times `timestampWindowMs` the nodes get for the timestamps of an attempt. */
  protected get windows(): number {
    return 1;
  }

  override get isWrite(): boolean {
    return true;
  }

  override get outcome(): Outcome {
    return this.mayHaveEffect ? 'unknown' : 'not-applied';
  }

  override get needsFence(): boolean {
    return this.#fence !== undefined;
  }

  override start(contact: Contact): void {
    if (this.#fence === undefined) {
      super.start(contact);
      return;
    }
    this.timeoutMs = Math.max(1, Math.ceil(this.dueAtMs - this.attempts!.ports.clock.monotonicMs()));
    this.#fencePart = new Part(this, { fence: this.#fence }, contact);
    contact.queue.add(this.#fencePart);
  }

  /** The fence has been answered, or has failed. */
  partOver({ result, error }: Part, nowMs: number): void {
    const attempts = this.attempts!;
    this.#fencePart = undefined;
    if (error !== undefined && attemptsMax(error) === Infinity) attempts.failed(this, error, nowMs);
    // Nodes before release 0.4 refuse a fence, and the outcome stays unknown then too.
    else if (result?.fence?.notApplied !== true) attempts.stop(this, nowMs);
    else {
      this.timestamps.observe(result.fence.serverTime, nowMs, this.sentAtMs);
      this.#fence = undefined;
      this.mayHaveEffect = false;
      this.failure = undefined;
      attempts.send(this, this.contact!, nowMs);
    }
  }

  override end(end: AttemptEnd): void {
    super.end(end);
    this.#fencePart?.withdraw();
    this.#fencePart = undefined;
  }

  /** Makes the value expire at this date, in Unix milliseconds by this machine's clock, however long the write waits. */
  expiringAt(expiresAtMs: number | undefined): this {
    this.#expiresAtMs = expiresAtMs;
    return this;
  }

  /**
   * Gives an attempt that leaves now the time that is left until the date of `expiringAt`. Nodes count that time from the attempt's
   * timestamp, and refuse the attempt once its upper bound has passed. So no delay moves the expiry by more than `timestampWindowMs`.
   *
   * @returns whether there is such a date
   */
  protected fillTtl(request: object): boolean {
    const expiresAtMs = this.#expiresAtMs;
    if (expiresAtMs === undefined || !('ttlMs' in request)) return false;
    request.ttlMs = this.ttlMsUntil(expiresAtMs);
    return true;
  }

  protected ttlMsUntil(expiresAtMs: number): number {
    return checkedLifetimeMs({ expiresAtMs }, wallClockOf(this.attempts!.ports.clock)) ?? expiredTtlMs;
  }

  /**
   * Fills in the bounds of an attempt that is about to be sent.
   *
   * @returns how many milliseconds the attempt has to wait until there is room between its bounds
   */
  protected fillBounds(request: BoundedRequest, nowMs: number): number {
    const { timestamps } = this;
    const { writtenKeys } = this;
    let lower = Math.max(this.#lower, timestamps.lower(this.key, nowMs));
    if (writtenKeys !== undefined)
      for (const key of writtenKeys) lower = Math.max(lower, timestamps.lower(key, nowMs));
    const leftMs = this.endsAtMs + this.attempts!.overload.graceMs(this, nowMs) - nowMs;
    const upper = timestamps.upper(leftMs, nowMs);
    const waitMs = roomInMs(lower, upper);
    if (waitMs > 0) return waitMs;
    const known = request.ifVersion?.timestamp ?? 0;
    this.#above = this.isRepeatable ? lower : Math.max(lower, timestamps.present({ upper, known }, nowMs));
    request.stampAbove = this.#above;
    this.upper = this.windows > 1 ? timestamps.upper(leftMs, nowMs, this.windows) : upper;
    request.stampNotAfter = this.upper;
    this.fillTtl(request);
    return 0;
  }

  protected override abandon(): void {
    if (this.#fence !== undefined) return;
    if (!this.isRepeatable)
      this.#fence = { key: this.key, stampAbove: this.#above, stampNotAfter: this.upper };
    this.mayHaveEffect = true;
    this.#lower = Math.max(this.#lower, this.upper);
    const nowMs = this.attempts!.ports.clock.monotonicMs();
    for (const key of this.writtenKeys ?? [this.key]) this.timestamps.abandon(key, this.upper, nowMs);
  }
}
