import { KvError } from '@kv/errors';

import { checkOptionsObject } from './options-object.js';

/** A record of all of them: one that is added to the type and not here does not compile. */
export function namesOf<Options>(names: Record<keyof Required<Options>, true>): ReadonlySet<string> {
  return new Set(Object.keys(names));
}

/**
 * A misspelt option is an error, and not a default.
 *
 * @returns the options
 * @throws KvError `invalid-argument` that names the option, and the one that was probably meant; TypeError for what is no object of
 *   options
 */
export function checkNames<Options extends object>(options: Options, names: ReadonlySet<string>): Options {
  checkOptionsObject(options, names);
  for (const name of Object.keys(options)) if (!names.has(name)) refuseName(name, names);
  return options;
}

function refuseName(name: string, names: ReadonlySet<string>): never {
  const known = [...names];
  const meant = nearest(name, known);
  throw new KvError(
    'invalid-argument',
    `${name}: there is no such option; known: ${known.join(', ')}${meant === undefined ? '' : `; did you mean ${meant}?`}`,
  );
}

/** The name that takes the fewest edits, unless that is more than half of it. */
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

/** Letters to insert, delete or replace. */
function editsBetween(from: string, to: string): number {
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
