import { emitWarning } from 'node:process';

import { hasCode, type KvError } from '@kv/errors';

import { bytesOf, nameOfType } from '../encoding/bytes.js';
import { type IfPresentOptions, refuseConditions, type VersionFields } from '../options/conditions.js';
import { hashedKey, isHashed, isLong, packEntry, tryUnpackEntry, unpackEntry } from './long-keys.js';
import { sha256 } from './sha256.adapter.js';
import { isClient, nameOfStore, textOf } from './store-kinds.js';

/**
 * A namespace of a client holds its prefix under this symbol, because a property `prefix` may be a subclass's own. The symbol is
 * global, so that an adapter loaded by `require` understands a client loaded by `import`.
 */
export const namespacePrefix = Symbol.for('kv.namespacePrefix');

export interface Lifetime {
  readonly ttlMs?: number | undefined;
  readonly expiresAtMs?: number | undefined;
}

/**
 * The methods that a `KvClient` and an embedded store share, with text keys and values. An adapter that uses
 * only these works over both.
 */
export interface AnyStore {
  get(key: string): unknown;
  /** Only the session stores need this method. */
  getEntry?(key: string): unknown;
  has(key: string): boolean | Promise<boolean>;
  put(key: string, value: string, options?: Lifetime): Promise<unknown>;
  delete(key: string, options?: object): Promise<unknown>;
  touch(key: string, options: Lifetime & { readonly keepTtl?: false | undefined }): Promise<unknown>;
  keys(range: { readonly prefix: string }): AsyncIterable<unknown>;
  entries(range: { readonly prefix: string }): AsyncIterable<[key: unknown, value: unknown]>;
  clear(range: { readonly prefix: string }): Promise<unknown>;
  watch(options: { readonly prefix: string; readonly signal: AbortSignal }): AsyncIterable<AnyWatchEvent>;
}

export interface TextEntry {
  readonly value: string;
  readonly version: VersionFields;
  /** The digest for `ifDigest`. It is that of the stored text, which also holds a long key. */
  readonly digest: string;
  readonly expiresAtMs: number | undefined;
}

/** `current` is the entry that failed the condition, or undefined if the key is absent. */
export type PutIfResult =
  | { readonly applied: true; readonly digest: string }
  | { readonly applied: false; readonly current: TextEntry | undefined };

type AnyWatchEvent =
  | { readonly type: 'put'; readonly key: unknown; readonly value: unknown }
  | { readonly type: 'gone'; readonly key: unknown }
  | WatchState;

type WatchState =
  { readonly type: 'synced'; readonly atMs: number } | { readonly type: 'stale'; readonly error: KvError };

/** An event of the store's watch. Only a `put` whose value is text has a value. */
export type KeyEvent =
  { readonly type: 'put' | 'gone'; readonly key: string; readonly value: string | undefined } | WatchState;

/**
 * The part of a store whose keys begin with a prefix. This class adds and removes the prefix, and accepts
 * keys of any length.
 */
export class PrefixedStore {
  readonly #store: AnyStore;
  readonly #prefix: string;
  /** The store puts this before each key, where it counts towards the key's length. */
  readonly #namespacePrefix: string;
  readonly #isClient: boolean;
  /** A client would fetch the value that a write replaces. The embedded store does not, and has no such option. */
  readonly #withoutPrevious: { readonly previous: false } | undefined;

  /** @throws TypeError if `store` is neither a client nor a store */
  constructor(store: AnyStore, prefix: string) {
    if (typeof (store as Partial<AnyStore> | undefined)?.put !== 'function') {
      throw new TypeError(
        `store: a KvClient is needed, or what open() of @kv/storage resolved to, not ${nameOfStore(store)}`,
      );
    }
    if (typeof prefix !== 'string')
      throw new TypeError(`prefix: a string is needed, not ${nameOfType(prefix)}`);
    // A prefix that UTF-8 cannot carry would fail every later call.
    bytesOf(prefix, 'prefix');
    // A typed client works, but wastes space, so it is warned of and not refused.
    if (isTyped(store)) emitWarning(typedStoreMessage, { code: 'KV_TYPED_STORE' });
    this.#store = store;
    this.#prefix = prefix;
    this.#isClient = isClient(store);
    this.#withoutPrevious = this.#isClient ? { previous: false } : undefined;
    // A plain read would reach the `get` trap of a wrapper's Proxy, which may expect only names of methods.
    const outer: unknown = Object.getOwnPropertyDescriptor(store, namespacePrefix)?.value;
    this.#namespacePrefix = typeof outer === 'string' ? outer : '';
  }

  get(key: string): Promise<string | undefined> {
    return this.#at(key, async (stored) => {
      const value = textIfPresent(await this.#store.get(stored));
      return value !== undefined && isHashed(stored) ? unpackEntry(value)[1] : value;
    });
  }

  getEntry(key: string): Promise<TextEntry | undefined> {
    return this.#at(key, async (stored) => textEntryOf(stored, await this.#store.getEntry!(stored)));
  }

  has(key: string): Promise<boolean> {
    return this.#at(key, (stored) => this.#store.has(stored));
  }

  async put(key: string, value: string, lifetime: Lifetime): Promise<void> {
    // The store would accept a condition, and a failed condition would look like success here.
    refuseConditions(lifetime, 'PrefixedStore');
    await this.#at(key, (stored) => this.#put(stored, storedText(stored, { key, value }), lifetime));
  }

  /** Stores the value only if the key passes the condition in the options. */
  putIf(
    key: string,
    value: string,
    options: Lifetime & (IfPresentOptions | { readonly ifVersion: VersionFields }),
  ): Promise<PutIfResult> {
    return this.#at(key, async (stored): Promise<PutIfResult> => {
      const text = storedText(stored, { key, value });
      const { applied, current } = (await this.#put(stored, text, options)) as {
        readonly applied: boolean;
        readonly current?: unknown;
      };
      return applied ? { applied, digest: sha256(text) } : { applied, current: textEntryOf(stored, current) };
    });
  }

  async delete(key: string): Promise<void> {
    await this.#at(key, (stored) => this.#store.delete(stored, this.#withoutPrevious));
  }

  /**
   * Deletes the key at once, so that no later write overtakes it, and returns whether it existed. A client tells that by the previous
   * value, which counts as present if it is unknown. An embedded store tells none, so it is asked first.
   */
  remove(key: string): Promise<boolean> {
    return this.#at(key, async (stored) => {
      const isFound = !this.#isClient && this.#store.has(stored);
      const deleted = this.#store.delete(stored) as Promise<{ readonly previous: unknown } | undefined>;
      const [wasFound, result] = await Promise.all([isFound, deleted]);
      return result === undefined ? wasFound : result.previous !== undefined;
    });
  }

  /** Replaces the expiry. As in `put`, an empty lifetime means that the key never expires. */
  async touch(key: string, lifetime: Lifetime): Promise<void> {
    const hasTime = lifetime.ttlMs !== undefined || lifetime.expiresAtMs !== undefined;
    const options = hasTime ? lifetime : { ...lifetime, keepTtl: false as const };
    await this.#at(key, (stored) => this.#store.touch(stored, options));
  }

  async keys(base = ''): Promise<string[]> {
    const keys = [];
    for await (const key of this.eachKey(base)) keys.push(key);
    return keys;
  }

  /** Lists the keys that begin with `base`. It reads a value only if that holds a long key. */
  async *eachKey(base = ''): AsyncGenerator<string, void, undefined> {
    for await (const key of this.#store.keys(this.#rangeOf(base))) {
      const stored = textOf(key);
      if (!isHashed(stored)) yield stored.slice(this.#prefix.length);
      else {
        const packed = textIfPresent(await this.#store.get(stored));
        if (packed !== undefined) yield unpackEntry(packed)[0];
      }
    }
  }

  async *entries(base = ''): AsyncGenerator<[key: string, value: string], void, undefined> {
    for await (const [key, value] of this.#store.entries(this.#rangeOf(base))) {
      const stored = textOf(key);
      yield isHashed(stored)
        ? unpackEntry(textOf(value))
        : [stored.slice(this.#prefix.length), textOf(value)];
    }
  }

  async clear(base = ''): Promise<void> {
    await this.#store.clear(this.#rangeOf(base));
  }

  /**
   * Yields the existing keys as `put`, then `synced`, then changes, until the signal aborts. Errors of the
   * store's watch are passed on.
   */
  async *watch(signal: AbortSignal): AsyncGenerator<KeyEvent, void, undefined> {
    // A long key is stored only in its value, and a `gone` event has no value.
    const longKeys = new Map<string, string>();
    for await (const event of this.#store.watch({ prefix: this.#prefix, signal })) {
      if (event.type === 'synced' || event.type === 'stale') {
        yield event;
        continue;
      }
      const stored = textOf(event.key);
      const text = event.type === 'put' ? textOf(event.value) : undefined;
      if (!isHashed(stored)) {
        yield { type: event.type, key: stored.slice(this.#prefix.length), value: text };
        continue;
      }
      const [key = longKeys.get(stored), value] = tryUnpackEntry(text) ?? [];
      if (key === undefined) continue;
      if (event.type === 'put') longKeys.set(stored, key);
      else longKeys.delete(stored);
      yield { type: event.type, key, value };
    }
  }

  #put(stored: string, text: string, options: Lifetime): Promise<unknown> {
    return this.#store.put(stored, text, { ...options, ...this.#withoutPrevious });
  }

  /** Calls the store with the name under which it keeps the key. */
  async #at<Result>(key: string, call: (stored: string) => Result | Promise<Result>): Promise<Result> {
    const whole = this.#prefix + key;
    const outer = this.#namespacePrefix;
    const hashed = (): string => hashedKey(outer + whole).slice(outer.length);
    // A key that only looks hashed is hashed, too: it must not reach the entry of a long key.
    if (isHashed(whole)) return call(hashed());
    // A client refuses every long key, and a later call could overtake this one meanwhile.
    if (this.#isClient && isLong(outer + whole)) return call(hashed());
    try {
      return await call(whole);
    } catch (error) {
      // Let the store decide, since an embedded one may allow longer keys and may already hold some.
      if (!isLong(outer + whole) || !hasCode(error, 'invalid-argument')) throw error;
      return call(hashed());
    }
  }

  #rangeOf(base: string): { readonly prefix: string } {
    // An empty array would turn into the empty string, which matches all keys.
    if (typeof base !== 'string') throw new TypeError(`base: a string is needed, not ${nameOfType(base)}`);
    return { prefix: this.#prefix + base };
  }
}

/** Stores refuse times that are much larger than this, so a larger time is taken to mean forever. */
const foreverMs = 3e12;

/**
 * Converts a time to live from another library. Zero or no value means no expiry, and the number may be
 * fractional, negative or infinite.
 */
export function lifetimeOf(ttlMs: number | null | undefined): Lifetime {
  if (ttlMs === undefined || ttlMs === null || ttlMs === 0 || ttlMs > foreverMs) return {};
  return ttlMs < 0 ? lifetimeUntil(0) : { ttlMs: Math.ceil(ttlMs) };
}

/** Converts an expiry time in Unix milliseconds. A time in the far future means no expiry. */
export function lifetimeUntil(expiresAtMs: number): Lifetime {
  return expiresAtMs > foreverMs ? {} : { expiresAtMs };
}

function textIfPresent(stored: unknown): string | undefined {
  return stored === undefined ? undefined : textOf(stored);
}

function storedText(stored: string, { key, value }: { key: string; value: string }): string {
  return isHashed(stored) ? packEntry(key, value) : value;
}

function textEntryOf(stored: string, entry: unknown): TextEntry | undefined {
  if (entry === undefined) return undefined;
  const { value, version, expiresAtMs } = entry as Omit<TextEntry, 'digest'>;
  const text = textOf(value);
  return {
    value: isHashed(stored) ? unpackEntry(text)[1] : text,
    version,
    digest: sha256(text),
    expiresAtMs,
  };
}

function isTyped(store: object): boolean {
  return 'in' in store && !('namespace' in store);
}

const typedStoreMessage =
  'store: a typed client or typed store encodes each value twice; ' +
  'pass the client, namespace or store without typed(), and a new prefix if entries are stored already';
