import type { PrefixedStore } from '@kv/arguments';

import { Layout } from './layout.js';
import { Namespace } from './namespace.js';

/**
 * The namespaces of the Keyv instances that use one adapter. Keyv does not tell an adapter who calls. Keyv 5 usually puts the namespace
 * before each key, so such calls can be told apart. Any other call is refused while namespaces differ: a guess would read or delete
 * another namespace's entries.
 */
export class AttachedKeyvs {
  readonly #store: PrefixedStore;
  /** Holds one name for each attached Keyv. The first also serves an adapter that is called directly. */
  readonly #names: (string | undefined)[] = [undefined];
  readonly #namespaces = new Map<string | undefined, Namespace>();
  #isAttached = false;
  #isKeyv6 = false;

  constructor(store: PrefixedStore) {
    this.#store = store;
  }

  get isKeyv6(): boolean {
    return this.#isKeyv6;
  }

  /** The namespace of the Keyv that was attached last. */
  get name(): string | undefined {
    return this.#names.at(-1);
  }

  /** Registers a new Keyv. Returns a function that looks up its namespace, because Keyv sets that later. */
  attach({ isKeyv6 }: { readonly isKeyv6: boolean }): () => Namespace {
    if (this.#isAttached) this.#names.push(undefined);
    this.#isAttached = true;
    this.#isKeyv6 = isKeyv6;
    this.#namespaces.clear();
    const place = this.#names.length - 1;
    return () => this.#named(this.#names[place]);
  }

  /**
   * Sets the namespace of the Keyv that was attached last.
   *
   * @throws TypeError for a Keyv 6 that cannot share the adapter; the earlier ones keep working
   */
  rename(name: string | undefined): void {
    this.#names[this.#names.length - 1] = name === '' ? undefined : name;
    if (!this.#isKeyv6 || !this.#differ) return;
    const error = this.#sharingError();
    this.#names.pop();
    throw error;
  }

  /**
   * Finds the namespace that a call belongs to, by its key if it has one.
   *
   * @throws TypeError if the namespace is ambiguous
   */
  of(key?: string): Namespace {
    if (!this.#differ) return this.#named(this.name);
    if (key === undefined || this.#isKeyv6) throw this.#sharingError();
    const fitting = this.#names.filter((name) => name === undefined || key.startsWith(`${name}:`));
    if (fitting.length === 0) throw this.#sharingError();
    return this.#named(fitting.reduce((a, b) => ((b?.length ?? 0) > (a?.length ?? 0) ? b : a)));
  }

  get #differ(): boolean {
    return this.#names.some((name) => name !== this.name);
  }

  #named(name: string | undefined): Namespace {
    const namespace =
      this.#namespaces.get(name) ?? new Namespace(this.#store, new Layout(name, { isKeyv6: this.#isKeyv6 }));
    this.#namespaces.set(name, namespace);
    return namespace;
  }

  #sharingError(): TypeError {
    const names = [...new Set(this.#names)].map((name) =>
      name === undefined ? 'none' : JSON.stringify(name),
    );
    return new TypeError(
      `one KvKeyv is shared by the namespaces ${names.join(' and ')}, and cannot tell which of them calls: ` +
        'give each Keyv its own new KvKeyv(client)',
    );
  }
}
