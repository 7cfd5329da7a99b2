/** Measures the memory that keys with certain prefixes take: all the time for a few prefixes, or by a walk for any. */
import { type KeyName, nameOf } from '@kv/watch';

import { indexBytesPerKey, usedPerLiveBytesMax } from '../limits.js';
import { remainderFlag, tombstoneFlag } from '../record/record-layout.js';
import { statusKeyBytes } from '../record/status-key.js';
import type { ReadableMemory } from './readable-memory.js';
import { KeyWords } from './records/key-words.js';
import {
  expiryAt,
  flagsAt,
  headerWords,
  keyAt,
  keyBytesAt,
  keyHashWord,
  lengthAt,
  sameKey,
} from './records/record-words.js';
import { wordOf } from './records/segment.js';
import { SegmentWalk } from './records/segment-walk.js';

/** Keeps the sum of the memory of the records that have a value, for each of some prefixes that do not overlap. */
export class PrefixTally {
  readonly bytes: Float64Array;
  readonly #prefixes: readonly Prefix[];
  /** An overwrite counts one key twice in a row, so a search begins at the prefix that matched last. */
  #matched = 0;

  constructor(prefixes: readonly Uint8Array[]) {
    this.bytes = new Float64Array(prefixes.length);
    this.#prefixes = prefixes.map(prefixOf);
  }

  count(words: Int32Array, record: number, sign: 1 | -1): void {
    const index = indexOfPrefix(this.#prefixes, words, record, this.#matched);
    if (index < 0) return;
    this.#matched = index;
    this.bytes[index]! += sign * memoryBytesAt(words, record);
  }
}

export interface ValueVisitor {
  /** Returns whether `take` shall be called for this record. Most records are passed over, so that no object is made for them. */
  wants(memoryBytes: number, keyHash: number): boolean;
  take(value: { key: KeyName; memoryBytes: number; keyHash: number; expires: boolean }): void;
}

export interface ValueWalk {
  /** Passes this many records, and returns whether there may be more. */
  step(records: number): boolean;
}

/** Visits the records that have a value and one of the prefixes. A key that is written or moved meanwhile may come twice. */
export function walkValues(
  memory: ReadableMemory,
  prefixes: readonly Uint8Array[],
  visitor: ValueVisitor,
): ValueWalk {
  const wanted = prefixes.map(prefixOf);
  return new SegmentWalk(memory.space, (location) => {
    const words = memory.wordsAt(location);
    const record = wordOf(location);
    const memoryBytes = memoryBytesAt(words, record);
    const keyHash = words[record + keyHashWord]!;
    if (!visitor.wants(memoryBytes, keyHash)) return;
    const hasValue = (flagsAt(words, record) & (tombstoneFlag | remainderFlag)) === 0;
    if (!hasValue || keyBytesAt(words, record) === statusKeyBytes) return;
    if (indexOfPrefix(wanted, words, record, 0) < 0) return;
    const expires = expiryAt(words, record) !== 0;
    visitor.take({ key: nameOf(keyAt(words, record)), memoryBytes, keyHash, expires });
  });
}

/** Returns what a record counts against the memory limit, so that the memory of a prefix can be compared with that limit. */
function memoryBytesAt(words: Int32Array, record: number): number {
  return Math.ceil(lengthAt(words, record) * usedPerLiveBytesMax) + indexBytesPerKey;
}

/** A prefix as words. Its last word is compared first, because prefixes seldom differ only before it. */
interface Prefix {
  readonly words: Int32Array;
  readonly bytes: number;
  readonly lastIndex: number;
  readonly lastWord: number;
  /** Selects the bytes of the last word that belong to the prefix. */
  readonly lastMask: number;
}

function prefixOf(bytes: Uint8Array): Prefix {
  const key = new KeyWords();
  key.load(bytes);
  const lastIndex = Math.max(0, (bytes.length - 1) >> 2);
  const lastMask = (2 ** (8 * (bytes.length - 4 * lastIndex)) - 1) | 0;
  return { words: key.words, bytes: bytes.length, lastIndex, lastWord: key.words[lastIndex]!, lastMask };
}

function indexOfPrefix(
  prefixes: readonly Prefix[],
  words: Int32Array,
  record: number,
  first: number,
): number {
  const key = record + headerWords(flagsAt(words, record));
  const keyBytes = keyBytesAt(words, record);
  for (let step = first; step < first + prefixes.length; step += 1) {
    const index = step < prefixes.length ? step : step - prefixes.length;
    const prefix = prefixes[index]!;
    if (prefix.bytes > keyBytes || (words[key + prefix.lastIndex]! & prefix.lastMask) !== prefix.lastWord)
      continue;
    if (sameKey(words, key, prefix.words, 0, prefix.bytes)) return index;
  }
  return -1;
}
