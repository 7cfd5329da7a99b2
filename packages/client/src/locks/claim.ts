/**
 * The requests of one acquisition of a lock (protocol rule 34). Its value is unique, so after an `unknown` outcome the entry in a
 * conflict tells whether the request took effect.
 */
import { isKvError } from '@kv/errors';
import { physicalMs, type Timestamp, type Version } from '@kv/hlc';

import { leaseMarginMs } from '../limits.js';
import type { Bounds } from '../operations/base-operation.js';
import type { Clock, Random } from '../ports.js';
import type { StoredEntries } from '../updates/stored-entries.js';

export interface ClaimPorts {
  readonly entries: StoredEntries;
  readonly clock: Clock;
  readonly random: Random;
}

/** `own`: the key holds this claim's value. `other`: it does not, and what it holds expires after this time. */
export type Holder = { readonly is: 'own' } | { readonly is: 'other'; readonly expiresInMs: number };

export class Claim {
  readonly key: Buffer;
  /** How long the lock counts as held after a request was sent. */
  readonly leaseMs: number;
  /** Of the entry with this claim's value, as last seen; undefined: there is none. */
  version: Version | undefined;
  /** By the monotonic clock. */
  leaseEndsAtMs = -Infinity;
  readonly #ttlMs: number;
  readonly #value: Buffer;
  readonly #ports: ClaimPorts;
  /** When the first request to acquire was sent whose outcome is unknown. */
  #doubtSinceMs: number | undefined;

  constructor(key: Buffer, ttlMs: number, ports: ClaimPorts) {
    this.key = key;
    this.leaseMs = ttlMs - leaseMarginMs;
    this.#ttlMs = ttlMs;
    this.#value = uniqueValue(ports.random);
    this.#ports = ports;
  }

  /** The key holds this claim's value, or a request may still put it there. */
  get mayBeStored(): boolean {
    return this.version !== undefined || this.#doubtSinceMs !== undefined;
  }

  get leaseLeftMs(): number {
    return this.leaseEndsAtMs - this.#ports.clock.monotonicMs();
  }

  /** Acquires the lock, or extends it if this claim has it. */
  async put(bounds: Bounds): Promise<Holder> {
    const { entries, clock } = this.#ports;
    const sentAtMs = clock.monotonicMs();
    const ifVersion = this.version;
    const write = { key: this.key, value: this.#value, ttlMs: this.#ttlMs, ifVersion, keepTtl: false };
    const result = await entries.write(write, bounds).catch((error: unknown) => {
      if (ifVersion === undefined && mayHaveApplied(error)) this.#doubtSinceMs ??= sentAtMs;
      throw error;
    });
    if (result.applied) return this.#hold(result.version, sentAtMs + this.leaseMs);
    const { current, serverTime } = result;
    if (current?.value.equals(this.#value) === true) {
      // Which request wrote it is not known, so the lease is the shortest that any of them gave.
      const endsAtMs = (this.#doubtSinceMs ?? -Infinity) + this.leaseMs;
      return this.#hold(current.version, Math.max(this.leaseEndsAtMs, endsAtMs));
    }
    this.version = undefined;
    if (current === undefined) return { is: 'other', expiresInMs: 0 };
    const expiresInMs = (current.expiresAtMs || Infinity) - physicalMs(serverTime as Timestamp);
    return { is: 'other', expiresInMs };
  }

  /** Deletes the key if it holds this claim's value. @returns whether it did */
  async remove(bounds: Bounds): Promise<boolean> {
    const { key } = this;
    const { entries } = this.#ports;
    let current = this.version
      ? { value: this.#value, version: this.version }
      : await entries.read(key, bounds);
    while (current?.value.equals(this.#value) === true) {
      const write = { key, value: undefined, ttlMs: 0, ifVersion: current.version, keepTtl: false };
      const result = await entries.write(write, bounds);
      if (result.applied) return true;
      current = result.current;
    }
    return false;
  }

  #hold(version: Version, leaseEndsAtMs: number): Holder {
    this.version = version;
    this.leaseEndsAtMs = leaseEndsAtMs;
    return { is: 'own' };
  }
}

/** The reason of a caller's signal says nothing about the outcome. */
export function mayHaveApplied(error: unknown): boolean {
  return !isKvError(error) || error.outcome !== 'not-applied';
}

/** A JSON string, so that a scan can decode it with each of the named encodings. */
function uniqueValue(random: Random): Buffer {
  const digits = Array.from({ length: 4 }, () => random.uint32().toString(16).padStart(8, '0'));
  return Buffer.from(`"lock:${digits.join('')}"`);
}
