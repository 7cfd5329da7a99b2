import {
  addToCounter,
  checkedBy,
  type Condition,
  isPresent,
  parseCounter,
  sumAsNumber,
  type VersionFields,
} from '@kv/arguments';
import { KvError, toKvError } from '@kv/errors';
import type { Version } from '@kv/hlc';

import type { LocalEngine } from '../engine/local-engine.js';
import type { AnyEncoding, DecodedBy } from './encodings.js';
import { refusalOf, rethrowCopy } from './refusals.js';
import type { ValueCodec, ValueDecoder } from './store-codecs.js';
import { entryAt, valueBytesAt, type ValueEntry, versionAt } from './stored-entry.js';

/**
 * `previous` is the value that was replaced, and `current` is the entry that failed the condition. Both are
 * undefined for an absent key.
 */
export type ConditionalResult<Value> =
  | { readonly applied: true; readonly version: Version; readonly previous: Value | undefined }
  | { readonly applied: false; readonly current: ValueEntry<Value> | undefined };

/** The store's internal access to an encoded key. */
export interface KeyAccess {
  /** The location of the key's record; 0 if there is none, or it has expired. */
  find(key: Uint8Array): number;
  /** Appends a record, or a tombstone if the expiry is `gone`. @throws KvError if the store refuses it */
  append(key: Uint8Array, value: Uint8Array, expiresAtMs: number): Version;
  throwIfReadOnly(): void;
}

/** A checked and encoded put or delete. */
export interface Write {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /**
   * The expiry in Unix milliseconds. 0 means never, `gone` deletes the key, and undefined keeps its expiry.
   */
  readonly expiresAtMs: number | undefined;
}

/**
 * Writes that depend on what the key holds. Each reads and writes without a pause in between, so it is atomic; only its result waits
 * for the disk.
 */
export class EmbeddedUpdates {
  readonly #engine: LocalEngine;
  readonly #codecs: Pick<ValueCodec<AnyEncoding>, 'checkValue'>;
  readonly #keys: KeyAccess;

  constructor(engine: LocalEngine, codecs: Pick<ValueCodec<AnyEncoding>, 'checkValue'>, keys: KeyAccess) {
    this.#engine = engine;
    this.#codecs = codecs;
    this.#keys = keys;
  }

  read<ValueEncoding extends AnyEncoding>(
    key: Uint8Array,
    decoder: ValueDecoder<ValueEncoding>,
  ): ValueEntry<DecodedBy<ValueEncoding>> | undefined {
    const location = this.#keys.find(key);
    return location === 0 ? undefined : entryAt(this.#engine.memory, location, decoder);
  }

  /** Works like `read`, but returns a copy of the value's bytes, and an expiry of 0 for never. */
  readStored(key: Uint8Array): { value: Uint8Array; version: Version; expiresAtMs: number } | undefined {
    const { memory } = this.#engine;
    const location = this.#keys.find(key);
    if (location === 0) return undefined;
    const value = new Uint8Array(valueBytesAt(memory, location));
    return { value, version: versionAt(memory, location), expiresAtMs: memory.expiryAt(location) };
  }

  /** Whether the key has this version; `undefined` stands for an absent key. */
  has(key: Uint8Array, version: VersionFields | undefined): boolean {
    const location = this.#keys.find(key);
    return isSameVersion(location === 0 ? undefined : versionAt(this.#engine.memory, location), version);
  }

  /** Applies the write at once, and resolves when it is durable. */
  async write(key: Uint8Array, value: Uint8Array, expiresAtMs: number): Promise<Version> {
    const version = this.#keys.append(key, value, expiresAtMs);
    try {
      await this.#engine.written();
    } catch (error) {
      rethrowCopy(error);
    }
    return version;
  }

  /** @param condition if it is undefined, the write is always applied */
  async writeIf<ValueEncoding extends AnyEncoding>(
    { key, value, expiresAtMs }: Write,
    condition: Pick<Condition, 'ifVersion' | 'presence'> | undefined,
    decoder: ValueDecoder<ValueEncoding>,
  ): Promise<ConditionalResult<DecodedBy<ValueEncoding>>> {
    this.#keys.throwIfReadOnly();
    const current = this.read<ValueEncoding>(key, decoder);
    if (condition !== undefined && !this.#passes(key, current?.version, condition)) {
      await this.settled(key);
      return { applied: false, current };
    }
    const version = await this.write(key, value, expiresAtMs ?? current?.expiresAtMs ?? 0);
    return { applied: true, version, previous: current?.value };
  }

  #passes(
    key: Uint8Array,
    version: Version | undefined,
    { ifVersion, presence }: Pick<Condition, 'ifVersion' | 'presence'>,
  ): boolean {
    if (presence === undefined) return isSameVersion(version, ifVersion);
    const location = this.#keys.find(key);
    return location !== 0 && isPresent(presence, valueBytesAt(this.#engine.memory, location));
  }

  /** @param expiresAtMs the expiry of the key if this call creates it */
  async increment(key: Uint8Array, by: number | bigint, expiresAtMs: number): Promise<number | bigint> {
    const { memory } = this.#engine;
    const addend = checkedBy(by);
    const location = this.#keys.find(key);
    const text = addToCounter(location === 0 ? undefined : valueBytesAt(memory, location), addend);
    const sum =
      typeof by === 'bigint' ? parseCounter(text)! : sumAsNumber(parseCounter(text)!, 'not-applied');
    await this.write(
      key,
      this.#codecs.checkValue(text),
      location === 0 ? expiresAtMs : memory.expiryAt(location),
    );
    return sum;
  }

  /**
   * Resolves when the key's current state is durable. A caller whose condition failed acts on that state, for
   * example by answering that a request was already carried out, and a crash must not undo it.
   */
  async settled(key: Uint8Array): Promise<void> {
    const location = this.#keys.find(key);
    // A delete leaves no record, so an absent key waits for all that was written.
    const position = location === 0 ? this.#engine.appended : this.#engine.memory.positionAt(location);
    await this.#engine.durable(position).catch((error: unknown) => {
      const { code, message } = toKvError(error);
      if (code === 'unavailable') throw new KvError(code, message, { outcome: 'not-applied', cause: error });
      throw refusalOf(code === 'disk-full' || code === 'closed' ? code : 'internal');
    });
  }
}

export function isSameVersion(a: VersionFields | undefined, b: VersionFields | undefined): boolean {
  return a?.timestamp === b?.timestamp && a?.node === b?.node;
}
