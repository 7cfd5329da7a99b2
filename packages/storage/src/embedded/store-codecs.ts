import { Buffer } from 'node:buffer';

import { bytesOf, type Subject } from '@kv/arguments';

import type { ReadableMemory } from '../memory/readable-memory.js';
import type { AnyEncoding, DecodedBy, EncodableBy, StoreCodec } from './encodings.js';
import { refuseLonger } from './refusals.js';
import type { ResolvedStoreOptions } from './store-options.js';

export type ValueCodec<ValueEncoding extends AnyEncoding> = Pick<
  StoreCodecs<AnyEncoding, ValueEncoding>,
  'encodeValue' | 'checkValue' | 'decodeValue' | 'decodeValueAt'
>;

export type ValueDecoder<ValueEncoding extends AnyEncoding> = Pick<
  ValueCodec<ValueEncoding>,
  'decodeValueAt'
>;

/** Encodes and decodes a store's keys and values, and enforces their size limits. */
export class StoreCodecs<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding> {
  readonly #keys: StoreCodec<KeyEncoding>;
  readonly #values: StoreCodec<ValueEncoding>;
  /** Is true if decoded values point into the store's memory. */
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
   * Loads a key into the memory's key buffer for the next operation. Encode everything else first, because an
   * encoding may call the application, which may use the store and load another key.
   */
  loadKey(key: EncodableBy<KeyEncoding>, { key: into }: ReadableMemory): void {
    const plain = this.#keys.plain(key, 'key');
    if (typeof plain === 'string' && plain.length <= this.#keyBytesMax && into.loadText(plain)) return;
    const bytes = bytesOf(plain, 'key');
    if (bytes.length > this.#keyBytesMax) refuseLonger('key', bytes, this.#keyBytesMax);
    into.load(bytes);
  }

  /** Returns a copy of the encoded key, for a call that needs it more than once. */
  encodeKey(key: EncodableBy<KeyEncoding>): Buffer {
    const bytes = bytesOf(this.#keys.plain(key, 'key'), 'key');
    if (bytes.length > this.#keyBytesMax) refuseLonger('key', bytes, this.#keyBytesMax);
    return Buffer.from(bytes);
  }

  /** Returns a copy of an encoded range bound. It may have any length, because it is never stored. */
  encodeBound(key: EncodableBy<KeyEncoding> | undefined, name: Subject): Uint8Array | undefined {
    return key === undefined ? undefined : new Uint8Array(bytesOf(this.#keys.plain(key, name), name));
  }

  encodeValue(value: EncodableBy<ValueEncoding>): Uint8Array {
    return this.checkValue(bytesOf(this.#values.plain(value, 'value'), 'value'));
  }

  /** Returns the bytes, or throws if they exceed `valueBytesMax`. */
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

  /** Decodes a value directly from its record in memory. */
  decodeValueAt(memory: ReadableMemory, location: number): DecodedBy<ValueEncoding> {
    if (this.#valuesAreViews) memory.hold(location);
    const start = memory.valueStartAt(location);
    const end = start + memory.valueBytesAt(location);
    return this.#values.decode(memory.bytesAt(location), start, end, 'value');
  }
}
