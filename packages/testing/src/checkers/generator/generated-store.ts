import type { SeededRandom } from '../../seeded-random.js';
import type { Appended, ReadAnswer } from '../history.js';
import type { Version } from '../basic-types.js';
import type { RecordedWrite } from '../history-recorder.js';
import { compareVersions } from '../version-order.js';

/** What an attempt stores. */
export interface GeneratedRecord {
  readonly key: string;
  readonly write: RecordedWrite;
  readonly version: Version;
  /** The value is undefined for a tombstone. */
  readonly value: string | undefined;
  /** The time is Infinity if the record never expires. */
  readonly expiresAtMs: number;
}

export interface StampBounds {
  readonly above: number;
  readonly notAfter: number;
}

/** The number of timestamps in one millisecond. */
export const ticksPerMs = 16;

/**
 * Models a store with one atomic cell per key, which keeps the newest version, and coordinators that stamp
 * with skewed clocks.
 */
export class GeneratedStore {
  nowMs = 0;
  readonly newest = new Map<string, GeneratedRecord>();
  readonly #everything = new Map<string, GeneratedRecord[]>();
  readonly #random: SeededRandom;
  readonly #appended: (appended: Appended) => void;
  readonly #skewsMs: readonly number[];
  readonly #issued: number[];

  constructor(random: SeededRandom, appended: (appended: Appended) => void) {
    this.#random = random;
    this.#appended = appended;
    const skewMsMax = random.pick([0, 4, 60]);
    this.#skewsMs = Array.from({ length: 5 }, () => random.float() * skewMsMax);
    this.#issued = this.#skewsMs.map(() => 0);
  }

  /** Lets a random coordinator issue a version. Returns undefined if it cannot stay within the bounds. */
  stamp({ above, notAfter }: StampBounds): Version | undefined {
    const node = this.#random.below(this.#skewsMs.length);
    const wall = Math.floor((1_000 + this.nowMs - this.#skewsMs[node]!) * ticksPerMs);
    const timestamp = Math.max(wall, above + 1, this.#issued[node]! + 1);
    if (timestamp > notAfter) return undefined;
    this.#issued[node] = timestamp;
    return { timestamp, node: node + 1 };
  }

  /** Stores the record on some replica, where no quorum sees it yet. */
  append(record: GeneratedRecord): void {
    const known = this.#everything.get(record.key);
    if (known === undefined) this.#everything.set(record.key, [record]);
    else if (known.length < 8) known.push(record);
    else known[this.#random.below(8)] = record;
    this.#appended({ key: record.key, version: record.version });
  }

  apply(record: GeneratedRecord): void {
    this.append(record);
    const here = this.newest.get(record.key);
    if (here === undefined || compareVersions(record.version, here.version) > 0) {
      this.newest.set(record.key, record);
    }
  }

  isNewer(key: string, than: Version): boolean {
    const here = this.newest.get(key);
    return here !== undefined && compareVersions(here.version, than) > 0;
  }

  isHidden({ value, expiresAtMs }: GeneratedRecord): boolean {
    return value === undefined || expiresAtMs <= this.nowMs;
  }

  read(key: string): ReadAnswer {
    return this.#answer(this.newest.get(key));
  }

  /** Returns an answer that a single replica might give. */
  readOne(key: string): ReadAnswer {
    const known = this.#everything.get(key) ?? [];
    return this.#answer(
      this.#random.below(4) === 0 ? undefined : known[this.#random.below(known.length + 1)],
    );
  }

  #answer(record: GeneratedRecord | undefined): ReadAnswer {
    if (record === undefined) return { kind: 'nothing' };
    const { version, value } = record;
    if (value === undefined || this.isHidden(record)) return { kind: 'hidden', version };
    return { kind: 'value', value, version };
  }
}
