import { KvError } from '@kv/errors';

import { checkOptionsObject } from './options-object.js';

/** Lists the names of all options. It takes a record, so that forgetting an option is a compile error. */
export function namesOf<Options>(names: Record<keyof Required<Options>, true>): ReadonlySet<string> {
  return new Set(Object.keys(names));
}

/**
 * Refuses unknown options, so that a misspelt one does not silently get its default.
 *
 * @returns the options
 * @throws KvError `invalid-argument` that names the option and the one that was probably meant
 * @throws TypeError if the argument is not an options object
 */
export function checkNames<Options extends object>(options: Options, names: ReadonlySet<string>): Options {
  checkOptionsObject(options, names);
  for (const name of Object.keys(options)) if (!names.has(name)) refuseName(name, names);
  return options;
}

function refuseName(name: string, names: ReadonlySet<string>): never {
  if (names.size === 0)
    throw new KvError('invalid-argument', `${name}: there is no such option; this call takes none`);
  const known = [...names];
  const meant = nearest(name, known);
  throw new KvError(
    'invalid-argument',
    `${name}: there is no such option; known: ${known.join(', ')}${meant === undefined ? '' : `; did you mean ${meant}?`}`,
  );
}

/** Returns the known name with the smallest edit distance, unless more than half of it would change. */
function nearest(name: string, known: readonly string[]): string | undefined {
  let nearest: string | undefined;
  let fewest = Infinity;
  for (const candidate of known) {
    const edits = editsBetween(name.toLowerCase(), candidate.toLowerCase());
    if (edits >= fewest || edits > Math.max(name.length, candidate.length) / 2) continue;
    nearest = candidate;
    fewest = edits;
  }
  return nearest;
}

/** Returns the edit distance: the number of letters to insert, delete or replace. */
export function editsBetween(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let index = 0; index < from.length; index += 1) {
    const next = [index + 1];
    for (let column = 0; column < to.length; column += 1) {
      const replaced = row[column]! + (from[index] === to[column] ? 0 : 1);
      next.push(Math.min(replaced, row[column + 1]! + 1, next[column]! + 1));
    }
    row = next;
  }
  return row[to.length]!;
}
