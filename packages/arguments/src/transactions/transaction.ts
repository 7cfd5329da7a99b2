/** What the function of a transaction is given. It notes what the function reads and writes, which makes up one commit. */
import type { VersionFields } from '../conditions.js';
import { refused } from '../not-applied.js';
import { checkNames } from '../option-names.js';
import {
  CommitKeys,
  type CommitWrite,
  type EncodedCheck,
  type EncodedCommit,
  type EncodedWrite,
  type Encoders,
  encodeWrite,
  type KeyName,
  lifetimeNames,
  type WriteLifetime,
} from './commit.js';

/**
 * Reads and writes up to 1,024 keys. Reads see the transaction's own writes, and a key that is read twice has the same entry. Writes reach
 * the store only when the function has returned. Every method throws once the function has ended.
 */
export interface Transaction<Key, Value, Decoded, Version> {
  /** Returns the value, or `undefined` if the key is absent, deleted or expired. */
  get(key: Key): Promise<Decoded | undefined>;
  /** Returns the value with its version and expiry, or `undefined` if the key does not exist. */
  getEntry(key: Key): Promise<TransactionEntry<Decoded, Version> | undefined>;
  has(key: Key): Promise<boolean>;
  put(key: Key, value: Value, options?: WriteLifetime): void;
  delete(key: Key): void;
}

export interface TransactionEntry<Decoded, Version> {
  readonly value: Decoded;
  /** The version is undefined for a value that this transaction has put, which gets one when it commits. */
  readonly version: Version | undefined;
  /** When the value expires, in Unix milliseconds. It is undefined if the value never expires. */
  readonly expiresAtMs: number | undefined;
}

/** An entry whose value is not decoded. An expiry of 0 means never. */
export interface StoredEntry<Version> {
  readonly value: Uint8Array;
  readonly version: Version;
  readonly expiresAtMs: number;
}

export interface Codecs<Key, Value, Decoded> extends Encoders<Key, Value> {
  decodeValue(bytes: Uint8Array): Decoded;
}

/** One run of a transaction's function. */
export class Attempt<Key, Value, Decoded, Version extends VersionFields> {
  readonly #codecs: Codecs<Key, Value, Decoded>;
  readonly #readStored: (key: Buffer) => Promise<StoredEntry<Version> | undefined>;
  readonly #keys = new CommitKeys();
  readonly #reads = new Map<KeyName, Promise<StoredEntry<Version> | undefined>>();
  readonly #checks = new Map<KeyName, EncodedCheck>();
  readonly #writes = new Map<KeyName, EncodedWrite>();
  #isOver = false;

  /** The methods need no `this`, so that the function may take them apart. */
  readonly transaction: Transaction<Key, Value, Decoded, Version> = {
    get: async (key) => (await this.transaction.getEntry(key))?.value,
    getEntry: async (key) => {
      const entry = await this.#find(key);
      if (entry === undefined) return undefined;
      const { value, version, expiresAtMs } = entry;
      return {
        value: this.#codecs.decodeValue(value),
        version,
        expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
      };
    },
    has: async (key) => (await this.#find(key)) !== undefined,
    put: (key, value, options = {}) => {
      const { ttlMs, expiresAtMs, keepTtl } = checkNames(options, lifetimeNames);
      this.#write({ type: 'put', key, value, ttlMs, expiresAtMs, keepTtl });
    },
    delete: (key) => this.#write({ type: 'delete', key }),
  };

  constructor(
    codecs: Codecs<Key, Value, Decoded>,
    read: (key: Buffer) => Promise<StoredEntry<Version> | undefined>,
  ) {
    this.#codecs = codecs;
    this.#readStored = read;
  }

  /** Ends the attempt, and returns a check for each key that it has read, and its writes. */
  end(): EncodedCommit {
    this.#isOver = true;
    return { checks: this.#checks, writes: this.#writes };
  }

  async #find(given: Key): Promise<StoredEntry<Version | undefined> | undefined> {
    this.#checkOpen();
    const key = this.#codecs.encodeKey(given);
    const name = this.#keys.add(key);
    const write = this.#writes.get(name);
    if (write === undefined) return this.#read(name, key);
    if (write.value === undefined) return undefined;
    const expiresAtMs =
      write.keepTtl === true
        ? ((await this.#read(name, key))?.expiresAtMs ?? 0)
        : this.#codecs.expiryOf(write);
    return expiresAtMs === undefined ? undefined : { value: write.value, version: undefined, expiresAtMs };
  }

  #read(name: KeyName, key: Buffer): Promise<StoredEntry<Version> | undefined> {
    const read =
      this.#reads.get(name) ??
      this.#readStored(key).then((entry) => {
        if (!this.#isOver) this.#checks.set(name, { key, ifVersion: entry?.version });
        return entry;
      });
    this.#reads.set(name, read);
    return read;
  }

  #write(given: CommitWrite<Key, Value>): void {
    this.#checkOpen();
    const write = encodeWrite(given, this.#codecs);
    const name = this.#keys.add(write.key);
    const earlier = this.#writes.get(name);
    // The expiry to keep is that of the transaction's own earlier write, if there is one.
    const keepsOwn = write.keepTtl === true && earlier !== undefined;
    this.#writes.set(name, keepsOwn ? { ...earlier, value: write.value } : write);
  }

  #checkOpen(): void {
    if (!this.#isOver) return;
    throw refused(
      'the transaction has ended: use it only inside its function, and await every read before that returns',
    );
  }
}
