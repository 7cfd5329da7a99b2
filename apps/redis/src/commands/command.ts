/** The form of a command on keys, and the builders of the usual ones. */
import type { Database } from '../database.js';
import { type Reply, sizeOf } from '../resp/reply.js';
import type { TurnBudget } from '../turn-budget.js';
import type { Collection, CollectionType } from '../values/collections.js';
import { collectionOf, edit } from '../values/value.js';
import type { Words } from './arguments.js';
import { jointStep } from './joint.js';
import { type Hint, hints, type JointStep, type KeyStep, type Plan, planOf } from './step.js';

/** What a command needs beside its words. */
export interface Scope {
  readonly database: Database;
  readonly budget: TurnBudget;
  readonly randomInteger: () => number;
  readonly isScript?: boolean;
}

/** @throws CommandError */
export type Planner = (words: Words, scope: Scope) => Plan;

/** The indexes of the first and the last key among the words, and the distance between keys. A negative index counts from the end. */
export type KeyPlaces = readonly [first: number, last: number, step: number];

export interface KeyCommand {
  /** The number of words, including the command's name. As in Redis, -N means at least N. */
  readonly arity: number;
  readonly writes: boolean;
  /** COMMAND reports them. They are all 0 if a word gives the number of keys. */
  readonly keys: KeyPlaces;
  /** The command has a step for each key, and they must take effect together. */
  readonly isAtomic?: boolean;
  readonly plan: Planner;
}

export type KeyCommands = Readonly<Record<string, KeyCommand>>;

export const keyPlaces = {
  one: [1, 1, 1],
  two: [1, 2, 1],
  all: [1, -1, 1],
  pairs: [1, -1, 2],
  counted: [0, 0, 0],
} as const;

export function reader(arity: number, plan: Planner, keys: KeyPlaces = keyPlaces.one): KeyCommand {
  return { arity, writes: false, keys, plan };
}

export function writer(arity: number, plan: Planner, keys: KeyPlaces = keyPlaces.one): KeyCommand {
  return { arity, writes: true, keys, plan };
}

/** Validates the words of a command, and returns what it does with the collection at its key. */
export type CollectionCommand<C> = (words: Words, scope: Scope) => (collection: C) => Reply;

/** Returns the builders of commands that read or change one collection of a type. */
export function commandsOn<C extends Collection>(
  Type: CollectionType<C>,
): Record<'reading' | 'changing', (arity: number, command: CollectionCommand<C>) => KeyCommand> {
  return {
    reading: (arity, command) =>
      reader(arity, (words, scope) => {
        const look = command(words, scope);
        return costly(words[1], hints.reads, scope, (entry) => ({
          reply: look(collectionOf(Type, entry)),
          entry,
        }));
      }),
    changing: (arity, command) =>
      writer(arity, (words, scope) => {
        const change = command(words, scope);
        return costly(words[1], hints.changes, scope, (entry) => edit(Type, entry, change));
      }),
  };
}

/** Plans work that grows with the size of a value. It counts against the budget, because a transaction may repeat it thousands of times. */
export function costly(word: Buffer | undefined, hint: Hint, scope: Scope, apply: KeyStep['apply']): Plan {
  const { database, budget } = scope;
  return planOf({
    key: database.keyOf(word),
    hint,
    apply(entry, nowMs) {
      budget.check();
      const outcome = apply(entry, nowMs);
      budget.countReply(sizeOf(outcome.reply));
      return outcome;
    },
  });
}

/** Plans work on several keys together, which counts against the budget too. */
export function joint(keys: readonly Buffer[], hint: Hint, { budget }: Scope, run: JointStep['run']): Plan {
  const uses = keys.map((key) => ({ key, hint }));
  return planOf(
    jointStep(uses, (entries, nowMs) => {
      budget.check();
      const reply = run(entries, nowMs);
      budget.countReply(sizeOf(reply));
      return reply;
    }),
  );
}
