/**
 * Where the entries of a namespace lie, below the adapter's prefix.
 *
 * The plain place of an entry is the name that Keyv gives it: `users:1` in Keyv 5, `users::1` in Keyv 6. Earlier releases stored every
 * entry there. That is ambiguous for some set-ups: `a:b:c` may belong to the namespace `a`, to `a:b` or to none, and with
 * `useKeyPrefix: false` the name holds no namespace at all.
 *
 * So only a namespace without a colon keeps its plain places, where earlier releases can still share its entries. All other entries lie
 * in an area of their namespace, and their plain place is only read, for what an earlier release left there.
 */

/** Ends the name of a namespace before its area. No plain place holds it. */
const mark = '\u001f';

/** Ends a value that its owner has put in a plain place, so that no other namespace takes it for a leftover. JSON ignores it. */
const ownedSuffix = '\t\r\t';

export interface Place {
  readonly key: string;
  /** It is a plain place. */
  readonly isPlain: boolean;
  /** Where an earlier release stored the entry, if that is elsewhere. */
  readonly earlier?: string;
}

export class Layout {
  /** Begins the keys of the area. */
  readonly area: string;
  /** Begins the plain places that name the namespace. */
  readonly plainBase: string;
  readonly ownsPlainPlaces: boolean;
  /** The key of a note that hides the leftovers without a namespace in their names, which `clear()` cannot find. */
  readonly clearedNote: string;
  /** Keyv 5 puts the namespace before a key by itself. Keyv 6 leaves that to the adapter. */
  readonly #added: string;

  constructor(namespace: string | undefined, { isKeyv6 }: { readonly isKeyv6: boolean }) {
    if (namespace?.includes(mark) === true)
      throw new TypeError('namespace: it may not hold the character U+001F');
    const base = namespace === undefined ? '' : `${namespace}:`;
    this.area = `${base}${mark}/`;
    this.clearedNote = `${base}${mark}cleared`;
    this.plainBase = isKeyv6 && namespace !== undefined ? `${base}:` : base;
    this.ownsPlainPlaces = namespace !== undefined && !namespace.includes(':');
    this.#added = isKeyv6 ? this.plainBase : '';
  }

  placeOf(key: string): Place {
    const plain = this.#added + key;
    if (!isPlainPlace(plain)) return { key: this.area + key, isPlain: false };
    if (this.ownsPlainPlaces && plain.startsWith(this.plainBase)) return { key: plain, isPlain: true };
    return { key: this.area + key, isPlain: false, earlier: plain };
  }

  /** The key that Keyv knows the entry of a plain place by. */
  keyAt(plain: string): string {
    return plain.slice(this.#added.length);
  }
}

export function isPlainPlace(key: string): boolean {
  return !key.includes(mark);
}

// A value is no string if Keyv's serialization is off and the store has an encoding of its own.

export function markOwned(value: string): string {
  return typeof value === 'string' ? value + ownedSuffix : value;
}

export function isOwned(stored: string): boolean {
  return typeof stored === 'string' && stored.endsWith(ownedSuffix);
}

export function unmarked(stored: string): string {
  return isOwned(stored) ? stored.slice(0, -ownedSuffix.length) : stored;
}
