import type { Version } from '@kv/hlc';
import type { Watch, WatchOptions } from '@kv/watch';

import type { EngineStats } from '../engine/engine.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import type { Entries } from './store-entries.js';

export interface PutOptions {
  /** From now, in whole milliseconds, 1 to a hundred years. Absent = for ever. */
  readonly ttlMs?: number | undefined;
  /** Instead of `ttlMs`: when, in Unix milliseconds. A time that is over means gone at once: what was there is deleted. */
  readonly expiresAtMs?: number | undefined;
}

export interface PutIfAbsentOptions extends PutOptions {
  /** Only if the key is absent, deleted or expired. False is no condition. */
  readonly ifAbsent: boolean;
}

export interface DeleteIfOptions {
  /** Only if the key has this version. `undefined` is an error: an absent key has no version. */
  readonly ifVersion: Version;
}

export interface PutIfVersionOptions extends DeleteIfOptions, PutOptions {
  /** The new value expires exactly when the replaced one would have. Default false. */
  readonly keepTtl?: boolean | undefined;
}

export type PutIfOptions = PutIfAbsentOptions | PutIfVersionOptions;

/** Without a lifetime the key keeps its expiry; `ttlMs: 0` removes it. */
export interface UpdateOptions extends PutOptions {
  /** How long an asynchronous function may take, repetitions included, from when the call has its turn. Default 5,000. */
  readonly timeoutMs?: number | undefined;
}

export interface ValueEntry<Value> {
  readonly value: Value;
  /** Every write of the key, also a touch, gives it a greater one. */
  readonly version: Version;
  /** Unix milliseconds; undefined = never. */
  readonly expiresAtMs: number | undefined;
}

/** `previous` is the value that was replaced, and `current` the entry that was in the way. Both are undefined for an absent key. */
export type ConditionalResult<Value> =
  | { readonly applied: true; readonly version: Version; readonly previous: Value | undefined }
  | { readonly applied: false; readonly current: ValueEntry<Value> | undefined };

/** Computes a key's next value. `undefined` stands for an absent key, both ways. */
export type Change<ValueEncoding extends AnyEncoding, Next = EncodableBy<ValueEncoding> | undefined> = (
  current: DecodedBy<ValueEncoding> | undefined,
) => Next | PromiseLike<Next>;

export type BatchOperation<Key, Value> =
  | ({ readonly type: 'put'; readonly key: Key; readonly value: Value } & PutOptions)
  | { readonly type: 'delete'; readonly key: Key };

/** Keys are ordered by their bytes; a bound left out is none. */
export interface RangeOptions<Key> {
  /** Only keys whose bytes begin with this one's; not at key encoding `json`. */
  readonly prefix?: Key | undefined;
  readonly gt?: Key | undefined;
  readonly gte?: Key | undefined;
  readonly lt?: Key | undefined;
  readonly lte?: Key | undefined;
  /** From the last to the first. Default false. */
  readonly reverse?: boolean | undefined;
  /** At most so many entries. Default all. */
  readonly limit?: number | undefined;
}

/** What can be read: of the store as it is, or of a view as it was. */
export interface KvReads<
  KeyEncoding extends AnyEncoding = 'utf8',
  ValueEncoding extends AnyEncoding = 'utf8',
> {
  /** Undefined if there is none, or it has expired. */
  get(key: EncodableBy<KeyEncoding>): DecodedBy<ValueEncoding> | undefined;
  /** The value with its version and expiry. */
  getEntry(key: EncodableBy<KeyEncoding>): ValueEntry<DecodedBy<ValueEncoding>> | undefined;
  /** In the order asked. */
  getMany(keys: Iterable<EncodableBy<KeyEncoding>>): (DecodedBy<ValueEncoding> | undefined)[];
  has(key: EncodableBy<KeyEncoding>): boolean;
  entries(
    range?: RangeOptions<EncodableBy<KeyEncoding>>,
  ): Entries<[key: DecodedBy<KeyEncoding>, value: DecodedBy<ValueEncoding>]>;
  keys(range?: RangeOptions<EncodableBy<KeyEncoding>>): Entries<DecodedBy<KeyEncoding>>;
  values(range?: RangeOptions<EncodableBy<KeyEncoding>>): Entries<DecodedBy<ValueEncoding>>;
}

/**
 * The store as it was when the view was made, whatever is written later: any number of reads and ranges show the same, and
 * fit together. Only what expires is left out from then on, as everywhere.
 *
 * Making one costs nothing. While it is open, the first change of a key keeps a copy of what the key had: a view takes as
 * much memory as changes while it is open, at most about what was there and what came; it counts for `memoryBytesMax`.
 * One that nobody holds any more is closed by the collector of garbage, some time.
 *
 * Reads throw like those of the store, and KvError `closed` after `close()`.
 */
export interface KvView<
  KeyEncoding extends AnyEncoding = 'utf8',
  ValueEncoding extends AnyEncoding = 'utf8',
> extends KvReads<KeyEncoding, ValueEncoding> {
  /** May be called again. Iterations that have begun go on to their end, and keep what they have yet to show until then. */
  close(): void;
  [Symbol.dispose](): void;
}

/**
 * A key-value store in this process. Reading is synchronous. Writing takes effect at once, for every later read, and the
 * promise tells when it will survive as the durability level says; one that is left alone never ends the process.
 *
 * A write rejects with KvError `invalid-argument`, `memory-full`, `corrupt` or `closed` (outcome `not-applied`), `disk-full`
 * (`not-applied` if refused at once, else `unknown`: it stays in memory and becomes durable if there is room again), `internal`
 * (`unknown`: after a failed sync nothing is acknowledged any more). A value of a wrong type is a TypeError.
 *
 * A read throws KvError `corrupt` for keys in damaged partitions, `closed` after `close()`, and `invalid-argument` if stored
 * bytes do not fit the encoding.
 */
export interface KvStore<
  KeyEncoding extends AnyEncoding = 'utf8',
  ValueEncoding extends AnyEncoding = 'utf8',
> extends KvReads<KeyEncoding, ValueEncoding> {
  /** Stores the value only if the key is absent, or has a given version. A refused condition is no error: look at `applied`. */
  put(
    key: EncodableBy<KeyEncoding>,
    value: EncodableBy<ValueEncoding>,
    options: PutIfOptions,
  ): Promise<ConditionalResult<DecodedBy<ValueEncoding>>>;
  put(key: EncodableBy<KeyEncoding>, value: EncodableBy<ValueEncoding>, options?: PutOptions): Promise<void>;
  /** Removes the key only if it has a given version. */
  delete(
    key: EncodableBy<KeyEncoding>,
    options: DeleteIfOptions,
  ): Promise<ConditionalResult<DecodedBy<ValueEncoding>>>;
  /** One of a key that is not there is fine. */
  delete(key: EncodableBy<KeyEncoding>): Promise<void>;
  /**
   * Adds to a counter, which is decimal text of 64 bits at every encoding, and gives the sum. An absent key counts as 0. The lifetime
   * applies only if this call creates the key.
   */
  increment(key: EncodableBy<KeyEncoding>, by: bigint, options?: PutOptions): Promise<bigint>;
  /** With a number, a sum beyond the safe integers is refused. */
  increment(key: EncodableBy<KeyEncoding>, by?: number, options?: PutOptions): Promise<number>;
  increment(
    key: EncodableBy<KeyEncoding>,
    by: number | bigint,
    options?: PutOptions,
  ): Promise<number | bigint>;
  /**
   * Replaces the value by what the function makes of it, atomically, and gives the new value. Returning `undefined` deletes the key.
   * Updates of one key take turns. An asynchronous function is called again if another write has changed the key meanwhile.
   */
  update(
    key: EncodableBy<KeyEncoding>,
    change: Change<ValueEncoding, NonNullable<EncodableBy<ValueEncoding>>>,
    options?: UpdateOptions,
  ): Promise<DecodedBy<ValueEncoding>>;
  update(
    key: EncodableBy<KeyEncoding>,
    change: Change<ValueEncoding>,
    options?: UpdateOptions,
  ): Promise<DecodedBy<ValueEncoding> | undefined>;
  /** All or nothing, also after a crash. In order: of two operations on one key the later counts. */
  batch(
    operations: Iterable<BatchOperation<EncodableBy<KeyEncoding>, EncodableBy<ValueEncoding>>>,
  ): Promise<void>;
  /**
   * Gives an entry another life, from now on, without its value: without options it lives for ever.
   *
   * @returns whether it is there
   */
  touch(key: EncodableBy<KeyEncoding>, options?: PutOptions): Promise<boolean>;
  /**
   * Deletes what was in the range when it began, all without one, and nothing that was written since; in slices, so that
   * others have their turn, and not as a whole.
   *
   * @returns how many there were
   */
  clear(range?: RangeOptions<EncodableBy<KeyEncoding>>): Promise<number>;
  /** Everything as it is now, to be read later. Close it. @throws KvError `closed` */
  view(): KvView<KeyEncoding, ValueEncoding>;
  /**
   * Keeps a copy of a key or a prefix current: tells the entries as `put`, then `synced`, then changes and a `synced` every second. It is
   * no log, so states in between may be skipped. A change is told once it is as durable as an acknowledged write.
   */
  watch(
    options: WatchOptions<EncodableBy<KeyEncoding>>,
  ): Watch<DecodedBy<KeyEncoding>, DecodedBy<ValueEncoding>>;
  /** Writes everything to a new checkpoint and lets the log before it go. */
  snapshot(): Promise<void>;
  /**
   * Makes a directory that opens to everything that is here at the moment when it is done, while writes go on.
   *
   * @throws KvError `invalid-argument` if there is something in the directory, or it may not be written; `disk-full`; `closed`
   */
  backup(directory: string): Promise<void>;
  stats(): EngineStats;
  /** From now on a watch that waits for an event does not keep the process alive. An open store alone never does. */
  unref(): this;
  /**
   * Makes everything durable, whatever the level, ends all watches, and gives the directory free. May be called again. Rejects, once all is
   * closed, with KvError `disk-full` (outcome unknown) if there was no room for a write that was taken in.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
