import { Buffer } from 'node:buffer';

import { bytesOf } from '@kv/arguments';

import type { ReadableMemory } from '../memory/readable-memory.js';
import type { AnyEncoding, DecodedBy, EncodableBy, StoreCodec } from './encodings.js';
import { refuseLonger } from './refusals.js';
import type { ResolvedStoreOptions } from './store-options.js';

export type ValueCodec<ValueEncoding extends AnyEncoding> = Pick<
  StoreCodecs<AnyEncoding, ValueEncoding>,
  'encodeValue' | 'checkValue' | 'decodeValue' | 'decodeValueAt'
>;

/** Between what a store's caller sees and bytes, within the limits. */
export class StoreCodecs<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding> {
  readonly #keys: StoreCodec<KeyEncoding>;
  readonly #values: StoreCodec<ValueEncoding>;
  /** What `decode` returns lies in the store's memory. */
  readonly #valuesAreViews: boolean;
  readonly #keyBytesMax: number;
  readonly #valueBytesMax: number;

  constructor({
    keys,
    values,
    valuesAreViews,
    keyBytesMax,
    valueBytesMax,
  }: ResolvedStoreOptions<KeyEncoding, ValueEncoding>) {
    this.#keys = keys;
    this.#values = values;
    this.#valuesAreViews = valuesAreViews;
    this.#keyBytesMax = keyBytesMax;
    this.#valueBytesMax = valueBytesMax;
  }

  /**
   * Lays a key out in the memory, for what is done with it next. An encoding may call the application, which may use the store:
   * whatever else is encoded comes before.
   */
  loadKey(key: EncodableBy<KeyEncoding>, { key: into }: ReadableMemory): void {
    const plain = this.#keys.plain(key, 'key');
    if (typeof plain === 'string' && plain.length <= this.#keyBytesMax && into.loadText(plain)) return;
    const bytes = bytesOf(plain, 'key');
    if (bytes.length > this.#keyBytesMax) refuseLonger('key', bytes, this.#keyBytesMax);
    into.load(bytes);
  }

  /** A copy, for a call that needs the key more than once. */
  encodeKey(key: EncodableBy<KeyEncoding>): Buffer {
    const bytes = bytesOf(this.#keys.plain(key, 'key'), 'key');
    if (bytes.length > this.#keyBytesMax) refuseLonger('key', bytes, this.#keyBytesMax);
    return Buffer.from(bytes);
  }

  /** A copy, of any length: one end of a range is no key of a record. */
  encodeBound(key: EncodableBy<KeyEncoding> | undefined): Uint8Array | undefined {
    return key === undefined ? undefined : new Uint8Array(bytesOf(this.#keys.plain(key, 'key'), 'key'));
  }

  encodeValue(value: EncodableBy<ValueEncoding>): Uint8Array {
    return this.checkValue(bytesOf(this.#values.plain(value, 'value'), 'value'));
  }

  /** @returns the bytes, unless they are too many */
  checkValue(bytes: Uint8Array): Uint8Array {
    if (bytes.length > this.#valueBytesMax) refuseLonger('value', bytes, this.#valueBytesMax);
    return bytes;
  }

  decodeKey(key: Uint8Array): DecodedBy<KeyEncoding> {
    return this.#keys.decode(key, 0, key.length, 'key');
  }

  decodeValue(value: Uint8Array): DecodedBy<ValueEncoding> {
    return this.#values.decode(value, 0, value.length, 'value');
  }

  /** Straight from where the record lies. */
  decodeValueAt(memory: ReadableMemory, location: number): DecodedBy<ValueEncoding> {
    if (this.#valuesAreViews) memory.hold(location);
    const start = memory.valueStartAt(location);
    const end = start + memory.valueBytesAt(location);
    return this.#values.decode(memory.bytesAt(location), start, end, 'value');
  }
}
