/**
 * The requests of one acquisition of a lock (protocol rule *Locks*). Its value is unique, so after an `unknown` outcome the entry in a
 * conflict tells whether the request took effect.
 */
import { isKvError } from '@kv/errors';
import { physicalMs, type Timestamp, type Version } from '@kv/hlc';

import { leaseMarginMs, vacancyTtlMs } from '../../limits.js';
import { attemptsMax } from '../../nodes/health/failure.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import type { Clock, Random } from '../../ports.js';
import { elapsedMs, longAgo, type Moment, momentOf } from '../../transport/moment.js';
import type { StoredEntries, StoredEntry, StoredResult } from '../updates/stored-entries.js';
import { isFromQueue, isVacancy, vacancyAfter } from './lock-value.js';

export interface ClaimPorts {
  readonly entries: StoredEntries;
  readonly clock: Clock;
  readonly random: Random;
}

/** Who holds the lock. With `own` the key holds this claim's value. */
export type Holder = { readonly is: 'own' } | Refusal;

export interface Refusal {
  readonly is: 'other';
  readonly current: StoredEntry | undefined;
  readonly serverTime: number;
}

export interface ClaimTerms {
  readonly ttlMs: number;
  readonly minHoldMs: number;
  readonly value: Buffer;
}

export class Claim {
  readonly key: Buffer;
  /** How long the lock counts as held after a request was sent. */
  readonly leaseMs: number;
  /** The version of the entry with this claim's value, as last seen. It is undefined if there is no such entry. */
  version: Version | undefined;
  readonly value: Buffer;
  readonly #terms: ClaimTerms;
  /** Others probably wait: this call came from the queue, or one of them has given the entry a new version. */
  #isAwaited: boolean;
  /** The version of the vacancy that the next acquiring request replaces. */
  #vacancy: Version | undefined;
  readonly #ports: ClaimPorts;
  /** When the first acquiring request with an unknown outcome was sent. */
  #doubtSince: Moment | undefined;
  /** When the first extension of `version` with an unknown outcome was sent. */
  #extensionDoubtSince: Moment | undefined;
  #leaseBegan = longAgo;
  /** When the caller got the lock, by the monotonic clock. */
  #grantedAtMs: number | undefined;

  constructor(key: Buffer, terms: ClaimTerms, ports: ClaimPorts) {
    this.key = key;
    this.leaseMs = terms.ttlMs - leaseMarginMs;
    this.#terms = terms;
    this.value = terms.value;
    this.#isAwaited = isFromQueue(terms.value);
    this.#ports = ports;
  }

  /** The key holds this claim's value, or a request may still put it there. */
  get mayBeStored(): boolean {
    return this.version !== undefined || this.#doubtSince !== undefined;
  }

  /** A request may take effect late, so one removal is not enough. */
  get isInDoubt(): boolean {
    return this.#doubtSince !== undefined;
  }

  get leaseLeftMs(): number {
    return this.leaseMs - elapsedMs(this.#leaseBegan, this.#ports.clock);
  }

  /** What is left of `minHoldMs`. It is 0 for a lock that its caller never got. */
  get holdLeftMs(): number {
    if (this.#grantedAtMs === undefined) return 0;
    const heldMs = this.#ports.clock.monotonicMs() - this.#grantedAtMs;
    return Math.max(0, Math.ceil(this.#terms.minHoldMs - heldMs));
  }

  /** Notes that the caller gets the lock, which starts `minHoldMs`. */
  grant(): void {
    this.#grantedAtMs = this.#ports.clock.monotonicMs();
  }

  /** Lets `minHoldMs` count as passed. */
  waiveHold(): void {
    this.#grantedAtMs = -Infinity;
  }

  /** Lets the next request replace this entry, if it is a vacancy. No other entry of somebody else is ever replaced. */
  aimAt(entry: StoredEntry | undefined): void {
    this.#vacancy = isVacancy(entry) ? entry!.version : undefined;
  }

  /** Stores or extends a place or a label, also if it has gone meanwhile. It never fails. */
  async keep(bounds: Bounds): Promise<void> {
    const holder = await this.put(bounds).catch(() => undefined);
    if (holder?.is === 'other') await this.put(bounds).catch(() => undefined);
  }

  /** Acquires the lock, or extends it if this claim has it. */
  async put(bounds: Bounds): Promise<Holder> {
    const { entries } = this.#ports;
    const sentAt = momentOf(this.#ports.clock);
    // The expiry covers the least holding time from the start, so that time also holds if this process dies.
    const holdMs = this.#grantedAtMs === undefined ? this.#terms.minHoldMs : this.holdLeftMs;
    const ttlMs = Math.max(this.#terms.ttlMs, holdMs);
    const isAcquiring = this.version === undefined;
    const ifVersion = this.version ?? this.#vacancy;
    this.#vacancy = undefined;
    const write = { key: this.key, value: this.value, ttlMs, ifVersion, keepTtl: false };
    const result = await entries.write(write, bounds).catch((error: unknown) => {
      if (!mayHaveApplied(error)) throw error;
      if (isAcquiring) this.#doubtSince ??= sentAt;
      else this.#extensionDoubtSince ??= sentAt;
      throw error;
    });
    if (result.applied) return this.#hold(result.version, sentAt);
    const { current, serverTime } = result;
    const expiresInMs = current ? (current.expiresAtMs || Infinity) - physicalMs(serverTime as Timestamp) : 0;
    if (current?.value.equals(this.value) === true) {
      this.#isAwaited = true;
      // Any of the requests may have written the value, so the lease is the shortest that one of them gave.
      const doubted = later(this.#doubtSince ?? longAgo, this.#extensionProvenBy(expiresInMs, sentAt));
      return this.#hold(current.version, later(doubted, this.#leaseBegan));
    }
    this.version = undefined;
    return { is: 'other', current, serverTime };
  }

  /**
   * Returns when the lease began, if a new version of this claim's value was found after unknown extensions.
   * Somebody else may have written that version, as a `touch` does, so its expiry must bear the lease out.
   */
  #extensionProvenBy(expiresInMs: number, askedAt: Moment): Moment {
    const since = this.#extensionDoubtSince;
    if (since === undefined) return longAgo;
    const ageMs = this.#terms.ttlMs - expiresInMs;
    return {
      monotonicMs: Math.min(since.monotonicMs, askedAt.monotonicMs - ageMs),
      wallMs: Math.min(since.wallMs, askedAt.wallMs - ageMs),
    };
  }

  /**
   * Deletes the key if it holds this claim's value. Before `minHoldMs` has passed, it lets the key expire at that time instead.
   *
   * @param hasWaiters With this, a permit that others wait for becomes a vacancy, which keeps newcomers out.
   * @returns whether the key held this claim's value
   */
  async remove(bounds: Bounds, hasWaiters?: () => Promise<boolean>): Promise<boolean> {
    const { key } = this;
    const { entries } = this.#ports;
    let current = this.version
      ? { value: this.value, version: this.version }
      : await entries.read(key, bounds);
    while (current?.value.equals(this.value) === true) {
      const ttlMs = this.holdLeftMs;
      const value = ttlMs > 0 ? this.value : undefined;
      const write = { key, value, ttlMs, ifVersion: current.version, keepTtl: false };
      let result: StoredResult | undefined;
      if (hasWaiters !== undefined && this.#isAwaited && ttlMs === 0)
        result = await this.#vacate(current.version, bounds, hasWaiters());
      result ??= await entries.write(write, bounds);
      if (result.applied) return true;
      current = result.current;
      this.#isAwaited = true;
    }
    return false;
  }

  /**
   * Leaves a vacancy, and deletes it again if nobody waits. The queue is read meanwhile, so that the next holder does not wait for that.
   * Returns undefined if the write fails, as in a full store.
   */
  async #vacate(
    ifVersion: Version,
    bounds: Bounds,
    hasWaiters: Promise<boolean>,
  ): Promise<StoredResult | undefined> {
    const { entries } = this.#ports;
    const value = vacancyAfter(this.value);
    const write = { key: this.key, value, ttlMs: vacancyTtlMs, ifVersion, keepTtl: false };
    const timeoutMs = Math.min(bounds.timeoutMs, vacancyTtlMs);
    const result = await entries.write(write, { ...bounds, timeoutMs }).catch(() => undefined);
    if (result?.applied === true && !(await hasWaiters)) {
      const deletion = { ...write, value: undefined, ttlMs: 0, ifVersion: result.version };
      await entries.write(deletion, bounds).catch(() => undefined);
    }
    return result;
  }

  #hold(version: Version, leaseBegan: Moment): Holder {
    this.version = version;
    this.#leaseBegan = leaseBegan;
    this.#extensionDoubtSince = undefined;
    return { is: 'own' };
  }
}

function later(one: Moment, other: Moment): Moment {
  return one.monotonicMs > other.monotonicMs ? one : other;
}

/** Returns whether a failed write may have taken effect. The reason of a caller's signal says nothing about the outcome. */
export function mayHaveApplied(error: unknown): boolean {
  return !isKvError(error) || error.outcome !== 'not-applied';
}

/** Returns whether waiting may mend this error. An abort or a close counts too, because the next pause rejects with it. */
export function isTransient(error: unknown): boolean {
  return isKvError(error) && attemptsMax(error) === Infinity;
}
