import { EventEmitter } from 'node:events';

import { type AnyStore, checkNames, lifetimeOf, namesOf, PrefixedStore } from '@kv/arguments';

import { AttachedKeyvs } from './attached-keyvs.js';
import { inChunks } from './in-chunks.js';

export interface KvKeyvOptions {
  /** The prefix is added to every key, so that `clear()` deletes nothing else. Default `cache:`. */
  readonly prefix?: string;
}

export interface KvKeyvEntry {
  readonly key: string;
  readonly value: unknown;
  /** The time to live, in milliseconds. */
  readonly ttl?: number | undefined;
}

type Listener = (...given: unknown[]) => void;

const optionNames = namesOf<KvKeyvOptions>({ prefix: true });

/**
 * A storage adapter for Keyv 5 and 6, over a `KvClient` or an embedded store. Give each Keyv its own adapter.
 *
 * Keyv does not tell an adapter which instance calls it. If instances with different namespaces share an
 * adapter, Keyv 5 throws a TypeError for `clear()` and with `useKeyPrefix: false`, and Keyv 6 throws one for the
 * second instance or its calls.
 *
 * Keys over 1 KiB are stored by their hash. On a namespace of the client, the stored keys begin with that
 * namespace's prefix, so `--evict-prefix` must include it.
 *
 * Values are the text that Keyv has serialized. The type parameter `Value` exists because
 * Keyv's types ask for it.
 *
 * @example
 * const users = new Keyv({ store: new KvKeyv(client), namespace: 'users' });
 * await users.set('1', { name: 'Ada' }, 60_000);
 * await users.get('1'); // { name: 'Ada' }
 */
export class KvKeyv extends EventEmitter {
  /** Keyv 5 offers `iterator()` only for stores whose dialect it knows. */
  readonly opts = { dialect: 'redis' };
  // Node's types return `Function[]` here, which the types of Keyv 6 do not accept.
  declare listeners: (event: string | symbol) => Listener[];
  declare rawListeners: (event: string | symbol) => Listener[];
  readonly #keyvs: AttachedKeyvs;
  #errorListeners = 0;

  constructor(store: AnyStore, options: KvKeyvOptions = {}) {
    super();
    const { prefix = 'cache:' } = checkNames(options, optionNames);
    this.#keyvs = new AttachedKeyvs(new PrefixedStore(store, prefix));
    // Only Keyv 6 reads this property, once for each instance. If there are no capabilities, it passes times
    // to live as Keyv 5 does.
    Object.defineProperty(this, 'capabilities', { get: () => void this.#keyvs.attach({ isKeyv6: true }) });
  }

  /** The namespace, which Keyv sets when it takes the adapter. */
  get namespace(): string | undefined {
    return this.#keyvs.name;
  }

  set namespace(name: string | undefined) {
    // A new Keyv 5 subscribes to errors first; one that changes its namespace does not.
    const listeners = this.listenerCount('error');
    if (!this.#keyvs.isKeyv6 && listeners > this.#errorListeners) this.#attachKeyv5();
    this.#errorListeners = listeners;
    this.#keyvs.rename(name);
  }

  async get<Value = string>(key: string): Promise<Value | undefined> {
    try {
      return (await this.#keyvs.of(key).get(key)) as Value | undefined;
    } catch (error) {
      // Without this event, Keyv 5 would silently treat the failure as an absent key.
      if (!this.#keyvs.isKeyv6) this.emit('error', error);
      throw error;
    }
  }

  /** Returns the values in order. A key that cannot be read gives `undefined` and emits `error`. */
  async getMany<Value = string>(keys: readonly string[]): Promise<(Value | undefined)[]> {
    const get = async (key: string) => (await this.#keyvs.of(key).get(key)) as Value | undefined;
    return inChunks(keys, this.#reporting(get, undefined));
  }

  async has(key: string): Promise<boolean> {
    return this.#keyvs.of(key).has(key);
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return inChunks(keys, (key) => this.has(key));
  }

  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    await this.#keyvs.of(key).set(key, value as string, lifetimeOf(ttlMs));
    return true;
  }

  /** Stores the entries. An entry that cannot be stored gives `false` and emits `error`. */
  setMany(entries: readonly KvKeyvEntry[]): Promise<boolean[]>;
  /** This overload matches the types of Keyv 5. */
  setMany(entries: KvKeyvEntry[]): Promise<void>;
  async setMany(entries: readonly KvKeyvEntry[]): Promise<unknown> {
    const set = ({ key, value, ttl }: KvKeyvEntry) => this.set(key, value, ttl);
    return inChunks(entries, this.#reporting(set, false), ({ value }) =>
      typeof value === 'string' ? value.length : 0,
    );
  }

  /** Deletes the key, and returns whether it existed. */
  async delete(key: string): Promise<boolean> {
    return this.#keyvs.of(key).delete(key);
  }

  /** Returns whether each key existed. A key that cannot be deleted gives `false` and emits `error`. */
  deleteMany(keys: readonly string[]): Promise<boolean[]>;
  /** This overload matches the types of Keyv 5. */
  deleteMany(keys: string[]): Promise<boolean>;
  async deleteMany(keys: readonly string[]): Promise<unknown> {
    return inChunks(
      keys,
      this.#reporting((key) => this.delete(key), false),
    );
  }

  async clear(): Promise<void> {
    await this.#keyvs.of().clear();
  }

  async *iterator(): AsyncGenerator<[key: string, value: string], void, undefined> {
    yield* this.#keyvs.of().entries();
  }

  #attachKeyv5(): void {
    const ownNamespace = this.#keyvs.attach({ isKeyv6: false });
    // Keyv 5 keeps the function that it finds here now, so each instance iterates over its own namespace.
    this.iterator = () => ownNamespace().entries();
    // Without these two methods Keyv 5 issues the single calls together, which is as fast. With them it would
    // skip its hooks.
    Object.assign(this, { setMany: undefined, deleteMany: undefined });
  }

  /** Turns a failure into an `error` event, so that it does not hide the other results of a bulk call. */
  #reporting<Item, Result>(
    call: (item: Item) => Promise<Result>,
    failed: Result,
  ): (item: Item) => Promise<Result> {
    return (item) =>
      call(item).catch((error: unknown) => {
        this.emit('error', error);
        return failed;
      });
  }
}
