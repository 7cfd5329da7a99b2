/** Unions, intersections and differences of sets and of sorted sets. */
import { CommandError } from '../resp/errors.js';
import { MemberSet } from '../values/collections.js';
import { compareScored, type Scored, SortedSet } from '../values/sorted-set.js';
import { collectionOf, edit, type Entry, typeOf } from '../values/value.js';
import { choiceOf, countOf, keywordOf, numberOf, syntaxError, type Words } from './arguments.js';
import {
  joint,
  type KeyCommand,
  type KeyCommands,
  keyPlaces,
  type Planner,
  reader,
  type Scope,
  writer,
} from './command.js';
import type { Entries } from './entries.js';
import { parseDouble } from './floats.js';
import { membersReply } from './sorted-sets.js';
import { hints, nameOf, type Plan } from './step.js';

type Operation = 'union' | 'inter' | 'diff';
type Output = 'reply' | 'store' | 'card';

/** The members of a set or a sorted set, with their scores. The members of a plain set have the score 1. */
type Scores = ReadonlyMap<string, number>;

interface Options {
  readonly weights?: readonly number[] | undefined;
  readonly aggregate?: ((one: number, other: number) => number) | undefined;
}

export const algebraCommands: KeyCommands = {
  sunion: ofSets('union', 'reply'),
  sinter: ofSets('inter', 'reply'),
  sdiff: ofSets('diff', 'reply'),
  sunionstore: ofSets('union', 'store'),
  sinterstore: ofSets('inter', 'store'),
  sdiffstore: ofSets('diff', 'store'),
  sintercard: reader(-3, sintercard, keyPlaces.counted),
  zunion: ofSortedSets('union', 'reply'),
  zinter: ofSortedSets('inter', 'reply'),
  zdiff: ofSortedSets('diff', 'reply'),
  zunionstore: ofSortedSets('union', 'store'),
  zinterstore: ofSortedSets('inter', 'store'),
  zdiffstore: ofSortedSets('diff', 'store'),
  zintercard: ofSortedSets('inter', 'card'),
};

/** Replaces a key of any type with a sorted set, and returns its size. */
export function storeSorted(entries: Entries, key: Buffer, members: readonly Scored[]): number {
  const sorted = members.toSorted(compareScored);
  entries.set(
    nameOf(key),
    edit(SortedSet, undefined, (set) => sorted.forEach((each) => set.set(each))).entry,
  );
  return sorted.length;
}

function ofSets(operation: Operation, output: 'reply' | 'store'): KeyCommand {
  const stores = output === 'store';
  const plan: Planner = (words, scope) => {
    const keys = words.slice(1).map((word) => scope.database.keyOf(word));
    return joint(keys, stores ? hints.changes : hints.reads, scope, (entries) => {
      const sources = sourcesOf(entries, keys.slice(Number(stores)), scoresOfSet, scope);
      const members = [...combine(operation, sources, {}, scope).keys()];
      if (!stores) return { set: members };
      entries.set(
        nameOf(keys[0]),
        edit(MemberSet, undefined, (set) => members.forEach((each) => set.add(each))).entry,
      );
      return members.length;
    });
  };
  return stores ? writer(-3, plan, keyPlaces.all) : reader(-2, plan, keyPlaces.all);
}

function sintercard(words: Words, scope: Scope): Plan {
  const count = countOf(words[1], 1, 'numkeys should be greater than 0');
  if (count > words.length - 2)
    throw new CommandError("ERR Number of keys can't be greater than number of args");
  const { limit } = optionsOf(words.slice(2 + count), ['limit'], count);
  const keys = words.slice(2, 2 + count).map((word) => scope.database.keyOf(word));
  return joint(keys, hints.reads, scope, (entries) =>
    Math.min(limit, combine('inter', sourcesOf(entries, keys, scoresOfSet, scope), {}, scope).size),
  );
}

function ofSortedSets(operation: Operation, output: Output): KeyCommand {
  const stores = output === 'store';
  const allowed = output === 'card' ? ['limit'] : operation === 'diff' ? [] : ['weights', 'aggregate'];
  if (output === 'reply') allowed.push('withscores');
  const plan: Planner = (words, scope) => {
    const [countWord, ...rest] = words.slice(stores ? 2 : 1);
    const count = numberOf(countWord);
    if (count < 1)
      throw new CommandError(`ERR at least 1 input key is needed for '${keywordOf(words[0])}' command`);
    if (count > rest.length) throw syntaxError();
    const keys = rest.slice(0, count).map((word) => scope.database.keyOf(word));
    const targets = stores ? [scope.database.keyOf(words[1])] : [];
    return joint([...keys, ...targets], stores ? hints.changes : hints.reads, scope, (entries) => {
      // Redis checks the types of the keys before the options.
      const sources = sourcesOf(entries, keys, scoresOfEither, scope);
      const options = optionsOf(rest.slice(count), allowed, count);
      const members = [...combine(operation, sources, options, scope)].map(([member, score]) => ({
        member,
        score,
      }));
      if (output === 'card') return Math.min(options.limit, members.length);
      return stores
        ? storeSorted(entries, targets[0]!, members)
        : membersReply(members.sort(compareScored), options.withScores);
    });
  };
  return stores ? writer(-4, plan) : reader(-3, plan, keyPlaces.counted);
}

function optionsOf(
  words: Words,
  allowed: readonly string[],
  keyCount: number,
): Options & { readonly withScores: boolean; readonly limit: number } {
  let { weights, aggregate }: Options = {};
  let withScores = false;
  let limit = Infinity;
  for (let at = 0; at < words.length; at += 1) {
    const option = allowed[choiceOf(words[at], allowed)];
    if (option === 'withscores') withScores = true;
    else if (at + (option === 'weights' ? keyCount : 1) >= words.length) throw syntaxError();
    else if (option === 'weights') weights = words.slice(at + 1, (at += keyCount) + 1).map(weightOf);
    else if (option === 'limit') limit = countOf(words[++at], 0, "LIMIT can't be negative") || Infinity;
    else aggregate = [undefined, Math.min, Math.max][choiceOf(words[++at], ['sum', 'min', 'max'])];
  }
  return { weights, aggregate, withScores, limit };
}

function weightOf(word: Buffer): number {
  const weight = parseDouble(nameOf(word));
  if (weight === undefined) throw new CommandError('ERR weight value is not a float');
  return weight;
}

/** A key that is named many times is converted once. */
function sourcesOf(
  entries: Entries,
  keys: readonly Buffer[],
  scoresOf: (entry: Entry | undefined) => Scores,
  { budget }: Scope,
): Scores[] {
  const sources = new Map<string, Scores>();
  return keys.map(nameOf).map((name) => {
    budget.check();
    if (!sources.has(name)) sources.set(name, scoresOf(entries.get(name)));
    return sources.get(name)!;
  });
}

function scoresOfSet(entry: Entry | undefined): Scores {
  return new Map(
    collectionOf(MemberSet, entry)
      .items()
      .map((member) => [member, 1]),
  );
}

function scoresOfEither(entry: Entry | undefined): Scores {
  return entry !== undefined && typeOf(entry.value) === 'set'
    ? scoresOfSet(entry)
    : collectionOf(SortedSet, entry).scores;
}

/** As in Redis, a score that is not a number, such as the sum of both infinities, becomes 0. */
function combine(
  operation: Operation,
  sources: readonly Scores[],
  options: Options,
  { budget }: Scope,
): Scores {
  const { weights = [], aggregate = (one: number, other: number) => one + other || 0 } = options;
  const result = new Map<string, number>();
  for (const [index, source] of sources.entries()) {
    budget.check();
    if (index > 0 && operation !== 'union') {
      for (const member of result.keys())
        if (source.has(member) === (operation === 'diff')) result.delete(member);
    }
    for (const [member, score] of source) {
      const before = result.get(member);
      const weighted = score * (weights[index] ?? 1) || 0;
      if (before !== undefined) result.set(member, aggregate(before, weighted));
      else if (index === 0 || operation === 'union') result.set(member, weighted);
    }
  }
  return result;
}
