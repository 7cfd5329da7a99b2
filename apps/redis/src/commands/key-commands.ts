import { type Words, wrongArity } from './arguments.js';
import type { KeyCommand } from './command.js';
import { counterCommands } from './counters.js';
import { deleteCommands } from './deletes.js';
import { expireCommands } from './expire.js';
import { hashCommands } from './hashes.js';
import { listCommands } from './lists.js';
import { readCommands } from './reads.js';
import { algebraCommands } from './set-algebra.js';
import { setCommands } from './sets.js';
import { sortedRangeCommands } from './sorted-ranges.js';
import { sortedSetCommands } from './sorted-sets.js';
import { stringWriteCommands } from './string-writes.js';
import { substringCommands } from './substrings.js';

/** The commands on keys. Each is written once, for connections, transactions and scripts. */
export const keyCommands: ReadonlyMap<string, KeyCommand> = new Map(
  Object.entries({
    ...readCommands,
    ...stringWriteCommands,
    ...counterCommands,
    ...substringCommands,
    ...deleteCommands,
    ...expireCommands,
    ...hashCommands,
    ...setCommands,
    ...listCommands,
    ...sortedSetCommands,
    ...sortedRangeCommands,
    ...algebraCommands,
  }),
);

export function fitsArity(arity: number, { length }: Words): boolean {
  return arity < 0 ? length >= -arity : length === arity;
}

/** @throws CommandError */
export function checkArity(name: string, arity: number, words: Words): void {
  if (!fitsArity(arity, words)) throw wrongArity(name);
}
