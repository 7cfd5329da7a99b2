import type { Version } from '@kv/hlc';

import type { ReadableMemory } from '../memory/readable-memory.js';
import { stampAt } from '../memory/records/record-words.js';
import { wordOf } from '../memory/records/segment.js';
import type { AnyEncoding, DecodedBy } from './encodings.js';
import type { ValueDecoder } from './store-codecs.js';

export interface ValueEntry<Value> {
  readonly value: Value;
  /** Every write of the key, including a touch, gives it a greater version. */
  readonly version: Version;
  /** The expiry time in Unix milliseconds, or undefined if the key never expires. */
  readonly expiresAtMs: number | undefined;
}

export function entryAt<ValueEncoding extends AnyEncoding>(
  memory: ReadableMemory,
  location: number,
  codecs: ValueDecoder<ValueEncoding>,
): ValueEntry<DecodedBy<ValueEncoding>> {
  // Decoding comes last: it may call the application, whose writes may move the record.
  const version = versionAt(memory, location);
  const expiresAtMs = memory.expiryAt(location) || undefined;
  return { value: codecs.decodeValueAt(memory, location), version, expiresAtMs };
}

/** Reads the version from the header, since a view of the record would keep its memory from being reused. */
export function versionAt(memory: ReadableMemory, location: number): Version {
  return stampAt(memory.wordsAt(location), wordOf(location));
}

/** The result is not a copy, so the next write may change these bytes. */
export function valueBytesAt(memory: ReadableMemory, location: number): Uint8Array {
  const start = memory.valueStartAt(location);
  return memory.bytesAt(location).subarray(start, start + memory.valueBytesAt(location));
}
