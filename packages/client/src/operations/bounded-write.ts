import type { Outcome } from '@kv/errors';

import { checkedLifetimeMs, expiredTtlMs, wallClockOf } from '../arguments/lifetime.js';
import { roomInMs, type TimestampBounds } from '../retries/timestamp-bounds.js';
import { Operation } from './base-operation.js';

/** The part of a request that says which timestamps its version may have. */
interface BoundedRequest {
  stampAbove?: number | undefined;
  stampNotAfter?: number | undefined;
}

/**
 * An operation that writes. Each attempt is fenced by the bounds of its timestamp (protocol rule 11), so that an attempt which was given
 * up cannot overwrite what this client writes later.
 */
export abstract class BoundedWrite<T, R> extends Operation<T, R> {
  /** Some attempt may have taken effect, as a version up to the lower bound of the next one. */
  protected mayHaveEffect = false;
  /** The latest version that the attempt under way may get. */
  protected upper = 0;
  #lower = 0;
  #expiresAtMs: number | undefined = undefined;

  protected abstract get timestamps(): TimestampBounds;

  override get isWrite(): boolean {
    return true;
  }

  override get outcome(): Outcome {
    return this.mayHaveEffect ? 'unknown' : 'not-applied';
  }

  override get isRetried(): boolean {
    return this.isRepeatable || !this.mayHaveEffect;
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
    request.ttlMs =
      checkedLifetimeMs({ expiresAtMs }, wallClockOf(this.attempts!.ports.clock)) ?? expiredTtlMs;
    return true;
  }

  /**
   * Fills in the bounds of an attempt that leaves now.
   *
   * @returns how long it has to wait until there is room between them, in milliseconds
   */
  protected fillBounds(request: BoundedRequest, nowMs: number): number {
    const { timestamps } = this;
    const lower = Math.max(this.#lower, timestamps.lower(this.key, nowMs));
    const upper = timestamps.upper(this.endsAtMs - nowMs, nowMs);
    const waitMs = roomInMs(lower, upper);
    if (waitMs > 0) return waitMs;
    request.stampAbove = lower;
    request.stampNotAfter = upper;
    this.upper = upper;
    this.fillTtl(request);
    return 0;
  }

  protected override abandon(): void {
    this.mayHaveEffect = true;
    this.#lower = Math.max(this.#lower, this.upper);
    this.timestamps.abandon(this.key, this.upper, this.attempts!.ports.clock.monotonicMs());
  }
}
