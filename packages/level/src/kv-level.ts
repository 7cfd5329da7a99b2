import { type BatchOperation, checkOpenOptions, type EnginePorts, nodeFileSystem, open } from '@kv/storage';
import {
  type AbstractIteratorOptions,
  type AbstractKeyIteratorOptions,
  AbstractLevel,
  type AbstractValueIteratorOptions,
} from 'abstract-level';

import { checkRanges } from './checked-ranges.js';
import type { CursorOptions } from './cursor.js';
import { inLevelTerms, LevelError } from './errors.js';
import { KvIterator, KvKeyIterator, KvValueIterator } from './iterators.js';
import { useJson, withJson } from './json.js';
import { levelKeysPerBatch } from './limits.js';
import { checkExistence, type KvLevelOptions, type OpenOptions, storeOptionsOf } from './options.js';
import { type LevelRange, rangeOf } from './range.js';
import { KvSnapshot } from './snapshot.js';
import { bufferOf, type Store } from './store.js';

interface ReadOptions {
  readonly snapshot?: KvSnapshot | null | undefined;
}

type EncodedOperation =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array };

/** Every feature of abstract-level is supported. Its published types do not list `getSync`. */
const supports = {
  encodings: { buffer: true },
  getSync: true,
  has: true,
  implicitSnapshots: true,
  explicitSnapshots: true,
  seek: true,
  signals: { iterators: true },
};

/**
 * A Level database over `@kv/storage`. The methods that begin with an underscore are for abstract-level,
 * which calls them with keys and values as Buffers once the database is open.
 *
 * `batch` is atomic, also across a crash, but `clear` is not. `clear` and the iterators throw a TypeError for a
 * range that is a RegExp, a string, an array or a promise, and `clear` does so for the option `prefix`. Other
 * Level databases would silently read or delete all keys.
 *
 * An open snapshot or iterator keeps overwritten values in memory. Long reads yield to the event loop every few
 * hundred entries, and a `signal` takes effect at those points. With `':memory:'`, the entries survive `close()`.
 *
 * Errors have the codes that classic-level gives them: `LEVEL_LOCKED` if the directory is already open,
 * `LEVEL_CORRUPTION` if it is damaged or holds no store, and `LEVEL_IO_ERROR` if the disk is full or has failed.
 * If `close()` rejects, call it once more before you open the database again.
 *
 * @example
 * const db = new KvLevel('db');
 * await db.put('greeting', 'hello');
 * await db.get('greeting'); // 'hello'
 * await db.close();
 */
export class KvLevel<Key = string, Value = string> extends AbstractLevel<Buffer, Key, Value> {
  readonly location: string;
  readonly #isDirectory: boolean;
  readonly #ports: Partial<EnginePorts> & Pick<EnginePorts, 'fileSystem'>;
  #opened: Store | undefined;
  #isOpening = false;

  /**
   * @param location a directory, or `':memory:'`
   * @param ports replacements for the real file system, clock and other ports
   * @throws TypeError, or KvError `invalid-argument`, if an option of the store is wrong
   */
  constructor(location: string, options: KvLevelOptions<Key, Value> = {}, ports: Partial<EnginePorts> = {}) {
    if (typeof location !== 'string' || location === '') {
      throw new TypeError("The first argument 'location' must be a non-empty string");
    }
    const isDirectory = location !== ':memory:';
    // The database opens in the background, where no caller would see this error.
    checkOpenOptions(location, storeOptionsOf(options, { inMemory: !isDirectory }));
    super(
      // A database in memory never exists beforehand, and does not outlive its object.
      { ...supports, permanence: isDirectory, createIfMissing: isDirectory, errorIfExists: isDirectory },
      withJson(options),
    );
    useJson(this);
    checkRanges(this);
    this.location = location;
    this.#isDirectory = isDirectory;
    this.#ports = { ...ports, fileSystem: ports.fileSystem ?? nodeFileSystem(ports) };
    void this.#openSoon();
  }

  /**
   * Opens the database even under fake timers. abstract-level opens it with `queueMicrotask`, which fake
   * timers hold back, so every operation would hang.
   */
  async #openSoon(): Promise<void> {
    await Promise.resolve();
    if (this.status === 'opening' && !this.#isOpening) await this.open().catch(() => undefined);
  }

  async _open(options: OpenOptions): Promise<void> {
    this.#isOpening = true;
    if (this.#opened !== undefined) return;
    if (this.#isDirectory) await checkExistence(this.location, options, this.#ports);
    const storeOptions = storeOptionsOf(options, { inMemory: !this.#isDirectory });
    this.#opened = await inLevelTerms(() => open(this.location, storeOptions, this.#ports));
  }

  async _close(): Promise<void> {
    // As in other in-memory Level databases, the data survives a close and is freed with the object.
    if (!this.#isDirectory) return;
    const store = this.#opened;
    // Even if closing fails on a full disk, the store is closed and its directory is unlocked.
    this.#opened = undefined;
    await inLevelTerms(() => store?.close());
  }

  // Reads are synchronous. abstract-level turns their results into promises and their errors into rejections.
  _getSync(key: Buffer, { snapshot }: ReadOptions): Buffer | undefined {
    return inLevelTerms(() => bufferOf((snapshot?.view ?? this.#store).get(key)));
  }

  _get(key: Buffer, options: ReadOptions): Buffer | undefined {
    return this._getSync(key, options);
  }

  _getMany(keys: readonly Buffer[], options: ReadOptions): (Buffer | undefined)[] {
    return keys.map((key) => this._getSync(key, options));
  }

  _has(key: Buffer, { snapshot }: ReadOptions): boolean {
    return inLevelTerms(() => (snapshot?.view ?? this.#store).has(key));
  }

  _hasMany(keys: readonly Buffer[], options: ReadOptions): boolean[] {
    return keys.map((key) => this._has(key, options));
  }

  async _put(key: Buffer, value: Buffer): Promise<void> {
    await inLevelTerms(() => this.#store.put(key, value));
  }

  async _del(key: Buffer): Promise<void> {
    await inLevelTerms(() => this.#store.delete(key));
  }

  async _batch(operations: readonly EncodedOperation[]): Promise<void> {
    // Copy the operations, because abstract-level adds its own options to them.
    const own = operations.map((operation): BatchOperation<Uint8Array, Uint8Array> =>
      operation.type === 'put'
        ? { type: 'put', key: operation.key, value: operation.value }
        : { type: 'delete', key: operation.key },
    );
    await inLevelTerms(() => this.#store.batch(own));
  }

  /**
   * Deletes the keys that existed at the call. It works in batches so that other work can run, and is
   * therefore not atomic.
   */
  async _clear({
    snapshot,
    limit,
    ...range
  }: LevelRange & ReadOptions & { readonly limit: number }): Promise<void> {
    const view = snapshot?.view ?? this.#store.view();
    try {
      let batch: EncodedOperation[] = [];
      for await (const key of view.keys({ ...rangeOf(range), limit: limit < 0 ? Infinity : limit })) {
        batch.push({ type: 'del', key });
        if (batch.length < levelKeysPerBatch) continue;
        await this._batch(batch);
        batch = [];
      }
      await this._batch(batch);
    } finally {
      if (!snapshot) view.close();
    }
  }

  _iterator(options: CursorOptions & AbstractIteratorOptions<Key, Value>): KvIterator<this, Key, Value> {
    return new KvIterator(this, options, this.#store);
  }

  _keys(options: CursorOptions & AbstractKeyIteratorOptions<Key>): KvKeyIterator<this, Key> {
    return new KvKeyIterator(this, options, this.#store);
  }

  _values(
    options: CursorOptions & AbstractValueIteratorOptions<Key, Value>,
  ): KvValueIterator<this, Key, Value> {
    return new KvValueIterator(this, options, this.#store);
  }

  _snapshot(options: object): KvSnapshot {
    return new KvSnapshot(this.#store.view(), options);
  }

  get #store(): Store {
    // abstract-level calls only an open database, but it also regards one as open whose closing failed.
    if (this.#opened !== undefined) return this.#opened;
    throw new LevelError('LEVEL_DATABASE_NOT_OPEN', 'Database is not open');
  }
}
