/**
 * The calls in flight on a stream, by id, in a hash table with open addressing and linear probing.
 *
 * A Map would cost more than everything else. As entries come and go, V8 rebuilds its table every few hundred entries. A
 * discarded table is not cleared, and points to its successor. Once one of them is in the old generation, every later entry
 * survives minor collections although it is unreachable, and is promoted too. That causes full collections, with pauses of 10 ms
 * instead of 0.3.
 */
export class UnderWay<Entry extends { readonly id: number }> {
  #size = 0;
  /**
   * The length is a power of two, and at most half of the slots are used. Colliding entries follow their home slot without a gap.
   */
  #places: (Entry | undefined)[] = emptyPlaces(placesMin);

  get size(): number {
    return this.#size;
  }

  get(id: number): Entry | undefined {
    return this.#places[this.#placeOf(id)];
  }

  /** @returns false if an entry with this id exists already */
  add(entry: Entry): boolean {
    const place = this.#placeOf(entry.id);
    if (this.#places[place] !== undefined) return false;
    this.#places[place] = entry;
    this.#size += 1;
    if (this.#size * 2 > this.#places.length) this.#grow();
    return true;
  }

  /** @returns false if no entry has this id */
  delete(id: number): boolean {
    const places = this.#places;
    const mask = places.length - 1;
    let free = this.#placeOf(id);
    if (places[free] === undefined) return false;
    // Later entries move back into the gap, unless that would put them before their home slot.
    for (let at = (free + 1) & mask; ; at = (at + 1) & mask) {
      const entry = places[at];
      if (entry === undefined) break;
      const fromHome = (at - this.#home(entry.id)) & mask;
      if (fromHome < ((at - free) & mask)) continue;
      places[free] = entry;
      free = at;
    }
    places[free] = undefined;
    this.#size -= 1;
    return true;
  }

  /** Returns a snapshot of the entries, in no particular order. */
  all(): readonly Entry[] {
    return this.#places.filter((entry) => entry !== undefined);
  }

  /** Removes and returns all entries. */
  takeAll(): readonly Entry[] {
    const all = this.all();
    this.#places = emptyPlaces(placesMin);
    this.#size = 0;
    return all;
  }

  #grow(): void {
    const before = this.#places;
    this.#places = emptyPlaces(before.length * 2);
    for (const entry of before) {
      if (entry !== undefined) this.#places[this.#placeOf(entry.id)] = entry;
    }
    before.fill(undefined);
  }

  /** Returns the slot that holds this id, or the free slot where it belongs. */
  #placeOf(id: number): number {
    const places = this.#places;
    const mask = places.length - 1;
    let at = this.#home(id);
    for (;;) {
      const entry = places[at];
      if (entry === undefined || entry.id === id) return at;
      at = (at + 1) & mask;
    }
  }

  #home(id: number): number {
    return (Math.imul(id, goldenRatio) >>> 16) & (this.#places.length - 1);
  }
}

const placesMin = 16;

/** This is 2^32 divided by the golden ratio, the multiplier of Fibonacci hashing. It spreads consecutive ids far apart. */
const goldenRatio = 0x9e37_79b1;

function emptyPlaces<Entry>(count: number): (Entry | undefined)[] {
  return new Array<Entry | undefined>(count).fill(undefined);
}
