/** What a waiter has learned about the permits of a lock, from its watch and from its requests. All times are by the monotonic clock. */
import { compareVersions, physicalMs, type Timestamp } from '@kv/hlc';

import { isLockEntry } from '../../operations/kinds/lock-entry.js';
import type { Clock } from '../../ports.js';
import type { StoredEntry } from '../updates/stored-entries.js';
import { isVacancy } from './lock-value.js';

export interface KnownPermit {
  readonly permit: number;
  readonly entry: StoredEntry | undefined;
  /** When the permit became free, or will be free unless its holder extends it. */
  readonly freeAtMs: number;
}

export class KnownPermits {
  readonly #ownValue: Buffer;
  readonly #clock: Clock;
  readonly #known = new Map<number, KnownPermit>();
  /** The nodes' time minus the monotonic clock. */
  #offsetMs = 0;

  constructor(ownValue: Buffer, clock: Clock) {
    this.#ownValue = ownValue;
    this.#clock = clock;
  }

  get all(): KnownPermit[] {
    return [...this.#known.values()];
  }

  /** All waiters sort the free permits alike, the oldest first, so that each can take the one at its own rank. */
  get free(): KnownPermit[] {
    const nowMs = this.#clock.monotonicMs();
    const ageOrder = ({ permit, entry }: KnownPermit): number => entry?.version.timestamp ?? permit;
    const free = this.all.filter(({ freeAtMs }) => freeAtMs <= nowMs);
    return free.sort((one, other) => ageOrder(one) - ageOrder(other));
  }

  get(permit: number): KnownPermit | undefined {
    return this.#known.get(permit);
  }

  noteServerTime(serverTime: number): void {
    this.#offsetMs = physicalMs(serverTime as Timestamp) - this.#clock.monotonicMs();
  }

  /**
   * Returns whether the entry is news.
   *
   * @param spreadMs The time that other waiters may need to learn of a vacancy.
   */
  note(permit: number, entry: StoredEntry | undefined, spreadMs: number): boolean {
    const known = this.#known.get(permit);
    if (known !== undefined && !isNewer(entry, known.entry)) return false;
    const nowMs = this.#clock.monotonicMs();
    let freeAtMs: number;
    if (entry === undefined) freeAtMs = Math.min(nowMs, known?.freeAtMs ?? Infinity);
    // Only a try finds out that an earlier one has won after all, or fails the call because the key holds ordinary data.
    else if (entry.value.equals(this.#ownValue) || !isLockEntry(entry)) freeAtMs = -Infinity;
    else if (isVacancy(entry)) freeAtMs = Math.min(nowMs, this.writtenAtMs(entry) + spreadMs);
    // The entry expires by a node's clock, so 1 ms is added.
    else freeAtMs = (entry.expiresAtMs || Infinity) - this.#offsetMs + 1;
    this.#known.set(permit, { permit, entry, freeAtMs });
    return true;
  }

  forget(permit: number): void {
    this.#known.delete(permit);
  }

  writtenAtMs({ version }: StoredEntry): number {
    return physicalMs(version.timestamp) - this.#offsetMs;
  }
}

/** An absent key has no version, so it counts as newer than any entry, and any entry as newer than it. */
function isNewer(entry: StoredEntry | undefined, known: StoredEntry | undefined): boolean {
  if (entry === undefined || known === undefined) return entry !== known;
  return compareVersions(entry.version, known.version) > 0;
}
