/**
 * The requests of one acquisition of a lock (protocol rule 34). Its value is unique, so after an `unknown` outcome the entry in a
 * conflict tells whether the request took effect.
 */
import { isKvError } from '@kv/errors';
import { physicalMs, type Timestamp, type Version } from '@kv/hlc';

import { leaseMarginMs } from '../limits.js';
import { elapsedMs, longAgo, type Moment, momentOf } from '../moment.js';
import type { Bounds } from '../operations/operation-traits.js';
import type { Clock, Random } from '../ports.js';
import type { StoredEntries } from '../updates/stored-entries.js';
import { isLockEntry, newLockValue } from './lock-value.js';

export interface ClaimPorts {
  readonly entries: StoredEntries;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Who holds the lock. With `own` the key holds this claim's value. With `other` it does not, and its entry expires in
 * `expiresInMs`.
 */
export type Holder = { readonly is: 'own' } | { readonly is: 'other'; readonly expiresInMs: number };

export interface ClaimTerms {
  readonly ttlMs: number;
  readonly minHoldMs: number;
}

export class Claim {
  readonly key: Buffer;
  /** How long the lock counts as held after a request was sent. */
  readonly leaseMs: number;
  /** The version of the entry with this claim's value, as last seen. It is undefined if there is no such entry. */
  version: Version | undefined;
  /** Whether the entry that was last in the way is not a lock. */
  isBlockedByData = false;
  readonly #terms: ClaimTerms;
  readonly #value: Buffer;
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
    this.#value = newLockValue(ports.random);
    this.#ports = ports;
  }

  /** The key holds this claim's value, or a request may still put it there. */
  get mayBeStored(): boolean {
    return this.version !== undefined || this.#doubtSince !== undefined;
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

  /** Acquires the lock, or extends it if this claim has it. */
  async put(bounds: Bounds): Promise<Holder> {
    const { entries } = this.#ports;
    const sentAt = momentOf(this.#ports.clock);
    // The expiry covers the least holding time from the start, so that time also holds if this process dies.
    const holdMs = this.#grantedAtMs === undefined ? this.#terms.minHoldMs : this.holdLeftMs;
    const ttlMs = Math.max(this.#terms.ttlMs, holdMs);
    const ifVersion = this.version;
    const write = { key: this.key, value: this.#value, ttlMs, ifVersion, keepTtl: false };
    const result = await entries.write(write, bounds).catch((error: unknown) => {
      if (!mayHaveApplied(error)) throw error;
      if (ifVersion === undefined) this.#doubtSince ??= sentAt;
      else this.#extensionDoubtSince ??= sentAt;
      throw error;
    });
    if (result.applied) return this.#hold(result.version, sentAt);
    const { current, serverTime } = result;
    const expiresInMs = current ? (current.expiresAtMs || Infinity) - physicalMs(serverTime as Timestamp) : 0;
    if (current?.value.equals(this.#value) === true) {
      // Any of the requests may have written the value, so the lease is the shortest that one of them gave.
      const doubted = later(this.#doubtSince ?? longAgo, this.#extensionProvenBy(expiresInMs, sentAt));
      return this.#hold(current.version, later(doubted, this.#leaseBegan));
    }
    this.version = undefined;
    if (current !== undefined) this.isBlockedByData = !isLockEntry(current);
    return { is: 'other', expiresInMs };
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
   * @returns whether the key held this claim's value
   */
  async remove(bounds: Bounds): Promise<boolean> {
    const { key } = this;
    const { entries } = this.#ports;
    let current = this.version
      ? { value: this.#value, version: this.version }
      : await entries.read(key, bounds);
    while (current?.value.equals(this.#value) === true) {
      const ttlMs = this.holdLeftMs;
      const value = ttlMs > 0 ? this.#value : undefined;
      const write = { key, value, ttlMs, ifVersion: current.version, keepTtl: false };
      const result = await entries.write(write, bounds);
      if (result.applied) return true;
      current = result.current;
    }
    return false;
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
