import type { Lifetime, PrefixedStore } from '@kv/arguments';

import { inChunks } from './in-chunks.js';
import { isOwned, isPlainPlace, type Layout, markOwned, type Place, unmarked } from './layout.js';

/** The entries of one namespace, with the leftovers of earlier releases that `layout.ts` describes. */
export class Namespace {
  readonly #store: PrefixedStore;
  readonly #layout: Layout;
  /** Is true once a key has arrived without its namespace in front, as with `useKeyPrefix: false`. */
  #hasBareKeys = false;
  #wasCleared = false;

  constructor(store: PrefixedStore, layout: Layout) {
    this.#store = store;
    this.#layout = layout;
  }

  async get(key: string): Promise<string | undefined> {
    const place = this.#placeOf(key);
    const stored = await this.#store.get(place.key);
    if (stored === undefined) return this.#leftover(place);
    return place.isPlain ? unmarked(stored) : stored;
  }

  async has(key: string): Promise<boolean> {
    const place = this.#placeOf(key);
    return (await this.#store.has(place.key)) || (await this.#leftover(place)) !== undefined;
  }

  async set(key: string, value: string, lifetime: Lifetime): Promise<void> {
    const place = this.#placeOf(key);
    // Delete any leftover too, or it would reappear when the new value expires.
    await Promise.all([
      this.#store.put(place.key, place.isPlain ? markOwned(value) : value, lifetime),
      this.#deleteLeftover(place),
    ]);
  }

  /** Deletes the key, and returns whether it existed. */
  async delete(key: string): Promise<boolean> {
    const place = this.#placeOf(key);
    const found = await Promise.all([this.#store.remove(place.key), this.#deleteLeftover(place)]);
    return found.includes(true);
  }

  async clear(): Promise<void> {
    const { area, plainBase, ownsPlainPlaces, clearedNote } = this.#layout;
    await inChunks(this.#store.eachKey(plainBase), async (key) => {
      if (!isPlainPlace(key)) return;
      if (ownsPlainPlaces || isLeftover(await this.#store.get(key))) await this.#store.delete(key);
    });
    await this.#store.clear(area);
    this.#wasCleared = true;
    if (this.#hasBareKeys && (await this.#hasPlainPlaces())) await this.#store.put(clearedNote, '', {});
  }

  async *entries(): AsyncGenerator<[key: string, value: string], void, undefined> {
    const { area, plainBase, ownsPlainPlaces } = this.#layout;
    for await (const [key, stored] of this.#store.entries(area)) yield [key.slice(area.length), stored];
    for await (const [key, stored] of this.#store.entries(plainBase)) {
      if (!isPlainPlace(key)) continue;
      if (ownsPlainPlaces || isLeftover(stored)) yield [this.#layout.keyAt(key), unmarked(stored)];
    }
  }

  #placeOf(key: string): Place {
    const place = this.#layout.placeOf(key);
    this.#hasBareKeys ||= this.#isBare(place);
    return place;
  }

  #isBare({ earlier }: Place): boolean {
    return earlier !== undefined && !earlier.startsWith(this.#layout.plainBase);
  }

  async #leftover(place: Place): Promise<string | undefined> {
    if (place.earlier === undefined) return undefined;
    const stored = await this.#store.get(place.earlier);
    if (!isLeftover(stored)) return undefined;
    if (!this.#isBare(place)) return stored;
    return this.#wasCleared || (await this.#store.has(this.#layout.clearedNote)) ? undefined : stored;
  }

  async #deleteLeftover(place: Place): Promise<boolean> {
    if ((await this.#leftover(place)) === undefined) return false;
    await this.#store.delete(place.earlier!);
    return true;
  }

  async #hasPlainPlaces(): Promise<boolean> {
    for await (const key of this.#store.eachKey()) if (isPlainPlace(key)) return true;
    return false;
  }
}

function isLeftover(stored: string | undefined): boolean {
  return stored !== undefined && !isOwned(stored);
}
