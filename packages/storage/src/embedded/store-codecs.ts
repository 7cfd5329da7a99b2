import { Buffer } from 'node:buffer';

import {
  bytesOf,
  type FailedCall,
  manyError,
  nameCall,
  namingCall,
  plainBytes,
  type Replaced,
  type Subject,
} from '@kv/arguments';
import { isKvError, type KvError } from '@kv/errors';

import type { ReadableMemory } from '../memory/readable-memory.js';
import { nothing } from './call-options.js';
import type { AnyEncoding, DecodedBy, EncodableBy, StoreCodec } from './encodings.js';
import { refuseLonger, rejection } from './refusals.js';
import type { ResolvedStoreOptions } from './store-options.js';

export type ValueCodec<ValueEncoding extends AnyEncoding> = Pick<
  StoreCodecs<AnyEncoding, ValueEncoding>,
  'encodeValue' | 'checkValue' | 'decodeValue' | 'decodeValueToChange' | 'decodeValueAt'
>;

export type ValueDecoder<ValueEncoding extends AnyEncoding> = Pick<
  ValueCodec<ValueEncoding>,
  'decodeValueAt'
>;

/**
 * Encodes and decodes the keys and values of a store or namespace, enforces their size limits, and names keys
 * in errors.
 */
export class StoreCodecs<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding> {
  /** Encoding puts this before each key, and decoding removes it. It is empty without a namespace. */
  readonly prefix: string;
  readonly #prefixBytes: Uint8Array;
  readonly #keys: StoreCodec<KeyEncoding>;
  readonly #values: StoreCodec<ValueEncoding>;
  /** Is true if decoded values point into the store's memory. */
  readonly #valuesAreViews: boolean;
  readonly #keyBytesMax: number;
  readonly #valueBytesMax: number;

  constructor(
    {
      keys,
      values,
      valuesAreViews,
      keyBytesMax,
      valueBytesMax,
    }: ResolvedStoreOptions<KeyEncoding, ValueEncoding>,
    prefix: string,
  ) {
    this.prefix = prefix;
    this.#prefixBytes = prefix === '' ? nothing : bytesOf(prefix, 'prefix');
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
    const plain = this.#prefixed(this.#keys.plain(key, 'key'));
    if (typeof plain === 'string' && plain.length <= this.#keyBytesMax && into.loadText(plain)) return;
    into.load(this.#keyBytes(plain));
  }

  /** Returns a copy of the encoded key, for a call that needs it more than once. */
  encodeKey(key: EncodableBy<KeyEncoding>): Buffer {
    return Buffer.from(this.#keyBytes(this.#prefixed(this.#keys.plain(key, 'key'))));
  }

  /** Returns a copy of an encoded range bound. It may have any length, because it is never stored. */
  encodeBound(key: EncodableBy<KeyEncoding> | undefined, name: Subject): Uint8Array | undefined {
    if (key === undefined) return undefined;
    return new Uint8Array(bytesOf(this.#prefixed(this.#keys.plain(key, name)), name));
  }

  /**
   * Returns a copy of a prefix that is text or bytes, whatever the key encoding. The empty one selects the
   * whole namespace.
   */
  encodePrefix(prefix: Uint8Array | string): Uint8Array {
    return new Uint8Array(bytesOf(this.#prefixed(plainBytes(prefix, 'prefix')), 'prefix'));
  }

  encodeValue(value: EncodableBy<ValueEncoding>, replaced?: Replaced): Uint8Array {
    return this.checkValue(bytesOf(this.#values.plain(value, 'value', replaced), 'value'));
  }

  /** Returns the bytes, or throws if they exceed `valueBytesMax`. */
  checkValue(bytes: Uint8Array): Uint8Array {
    if (bytes.length > this.#valueBytesMax) refuseLonger('value', bytes, this.#valueBytesMax);
    return bytes;
  }

  decodeKey(key: Uint8Array): DecodedBy<KeyEncoding> {
    return this.#keys.decode(key, this.#prefixBytes.length, key.length, 'key');
  }

  /** Returns a stored key for an error. One that does not fit the encoding is given as bytes. */
  keyForError(key: Uint8Array): unknown {
    try {
      return this.decodeKey(key);
    } catch {
      return Buffer.from(key.subarray(this.#prefixBytes.length));
    }
  }

  decodeValue(value: Uint8Array): DecodedBy<ValueEncoding> {
    return this.#values.decode(value, 0, value.length, 'value');
  }

  /** Decodes a value for the function of an update or a transaction. */
  decodeValueToChange(value: Uint8Array): DecodedBy<ValueEncoding> {
    return this.#values.decodeToChange ? this.#values.decodeToChange(value) : this.decodeValue(value);
  }

  /** Decodes a value directly from its record in memory. */
  decodeValueAt(memory: ReadableMemory, location: number): DecodedBy<ValueEncoding> {
    if (this.#valuesAreViews) memory.hold(location);
    const start = memory.valueStartAt(location);
    const end = start + memory.valueBytesAt(location);
    return this.#values.decode(memory.bytesAt(location), start, end, 'value');
  }

  /** Returns the error of a call with the call's name, key and prefix. */
  named(error: unknown, operation: string, key?: unknown, options?: FailedCall['options']): unknown {
    nameCall(error, { operation, key, prefix: this.prefix, options });
    return error;
  }

  /** Reads every key of a `getMany`, and throws only afterwards if some have failed with a KvError. */
  readEach<Key, Value>(keys: readonly Key[], read: (key: Key) => Value): Value[] {
    const failures: KvError[] = [];
    const results = keys.map((key) => {
      try {
        return read(key);
      } catch (error) {
        if (!isKvError(error)) throw error;
        this.named(error, 'getMany', key);
        failures.push(error);
        return error;
      }
    });
    if (failures.length > 0) throw this.named(manyError(results, failures, { isWrite: false }), 'getMany');
    return results as Value[];
  }

  /** Runs a synchronous call that has no key, and names its error. */
  naming<Result>(operation: string, call: () => Result): Result {
    return namingCall({ operation, prefix: this.prefix, options: undefined }, call);
  }

  /** Begins a write, and names its error. */
  writing<Result>(
    operation: string,
    key: unknown,
    begin: () => Promise<Result>,
    options?: FailedCall['options'],
  ): Promise<Result> {
    const fail = (error: unknown) => rejection(this.named(error, operation, key, options));
    try {
      return begin().catch(fail);
    } catch (error) {
      return fail(error);
    }
  }

  #prefixed(plain: Uint8Array | string): Uint8Array | string {
    if (this.#prefixBytes.length === 0) return plain;
    return typeof plain === 'string' ? this.prefix + plain : Buffer.concat([this.#prefixBytes, plain]);
  }

  #keyBytes(plain: Uint8Array | string): Uint8Array {
    const bytes = bytesOf(plain, 'key');
    if (bytes.length <= this.#keyBytesMax) return bytes;
    const remark = this.prefix === '' ? '' : ' with the prefix of its namespace';
    return refuseLonger('key', bytes, this.#keyBytesMax, remark);
  }
}
