/**
 * Tells which key of a commit has failed. The code that refuses a check or a write gives its error a `place`,
 * such as `writes[3]`. Only that place travels, so a node never tells a key. The sender of the commit looks
 * up the key, in the form that its caller gave.
 */
import { factsOf, isKvError, KvError } from '@kv/errors';

import { withKey } from '../errors/failed-call.js';
import { untraced } from '../errors/not-applied.js';

type List = 'checks' | 'writes';

/** Each check and write remembers its key as the caller gave it, and the prefix of the caller's namespace. */
export interface GivenKey {
  readonly givenKey: unknown;
  readonly prefix: string | undefined;
}

export function placeOf(list: List, index: number): string {
  return `${list}[${index}]`;
}

/**
 * Returns a copy of a KvError with this place, because other operations may share the original. Any other
 * error is returned as it is.
 */
export function withPlace(error: unknown, place: string | undefined): unknown {
  if (place === undefined || !isKvError(error)) return error;
  return new KvError(error.code, error.message, { ...factsOf(error), place });
}

/** Works like `map` on the checks or writes of a commit, and gives an error the place of its item. */
export function mapPlaces<Item, Result>(
  list: List,
  items: readonly Item[],
  take: (item: Item, index: number) => Result,
): Result[] {
  return items.map((item, index) => {
    try {
      return take(item, index);
    } catch (error) {
      const place = placeOf(list, index);
      throw typeErrorAt(place, error) ?? withPlace(error, place);
    }
  });
}

/** A TypeError has no fields, so only its message gets the place. Returns undefined for any other error. */
export function typeErrorAt(place: string, error: unknown): TypeError | undefined {
  return error instanceof TypeError
    ? new TypeError(`${place}: ${error.message}`, { cause: error })
    : undefined;
}

/**
 * Returns an error that names the key at its place. An error without a place in this commit is returned as it
 * is.
 */
export function withKeyAtPlace(
  error: unknown,
  commit: Readonly<Record<List, ReadonlyMap<string, GivenKey>>>,
): unknown {
  if (!isKvError(error) || error.place === undefined) return error;
  const { place } = error;
  for (const list of ['checks', 'writes'] as const) {
    const item = [...commit[list].values()].find((_, index) => placeOf(list, index) === place);
    if (item !== undefined) return untraced(() => errorOfItem(error, place, item));
  }
  return error;
}

/** The message gets only the place, because a key can be a secret. */
export function errorOfItem(error: KvError, place: string, { givenKey, prefix }: GivenKey): KvError {
  const placed = new KvError(error.code, `${place}: ${error.message}`, { ...factsOf(error), place });
  return withKey(placed, { key: givenKey, prefix });
}

/** Returns the message without the place, for a reader who has not seen the commit. */
export function messageWithoutPlace({ message, place }: KvError): string {
  return place !== undefined && message.startsWith(`${place}: `) ? message.slice(place.length + 2) : message;
}
