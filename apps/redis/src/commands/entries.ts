import type { Entry } from '../values/value.js';

/** Maps the names of keys to their entries. An absent key maps to `undefined`. */
type Base = Pick<ReadonlyMap<string, Entry | undefined>, 'get' | 'has'>;

/**
 * The entries that a joint step works on. Writes stay in this layer until they are merged, so a refused step leaves no trace. A key that
 * has not been fetched is guessed to be absent, so that one run of a script reveals many of its undeclared keys.
 */
export class Entries {
  /** The keys that were read from the base, in the order of their first read. */
  readonly reads = new Set<string>();
  /** The last write of each key, in the order of these writes. */
  readonly writes = new Map<string, Entry | undefined>();
  readonly #base: Base;
  #hasGuessed = false;

  constructor(base: Base) {
    this.#base = base;
  }

  /** After a guess the result is void, and the step must run again with the missing entries. */
  get hasGuessed(): boolean {
    return this.#hasGuessed;
  }

  get usedNames(): string[] {
    return [...new Set([...this.reads, ...this.writes.keys()])];
  }

  get deletes(): boolean {
    return this.changes.some(([, entry]) => entry === undefined);
  }

  /** Returns the writes that differ from the base. */
  get changes(): [name: string, entry: Entry | undefined][] {
    return [...this.writes].filter(
      ([name, entry]) => !this.reads.has(name) || entry !== this.#base.get(name),
    );
  }

  get(name: string): Entry | undefined {
    if (this.writes.has(name)) return this.writes.get(name);
    this.reads.add(name);
    this.#hasGuessed ||= !this.#base.has(name);
    return this.#base.get(name);
  }

  set(name: string, entry: Entry | undefined): this {
    this.writes.delete(name);
    this.writes.set(name, entry);
    return this;
  }

  /** Returns a new layer on top of this one. */
  fork(): Entries {
    return new Entries({
      get: (name) => (this.writes.has(name) ? this.writes : this.#base).get(name),
      has: (name) => this.writes.has(name) || this.#base.has(name),
    });
  }

  /** Takes over the reads of a fork, since even a refusal depends on them, and optionally its writes. */
  merge(fork: Entries, { keepsWrites }: { readonly keepsWrites: boolean }): void {
    for (const name of fork.reads) this.get(name);
    if (keepsWrites) for (const [name, entry] of fork.writes) this.set(name, entry);
  }
}
