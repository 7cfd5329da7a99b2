import { CommandError } from '../resp/errors.js';
import type { Pair, Reply } from '../resp/reply.js';
import { type Scored, SortedSet } from '../values/sorted-set.js';
import { countOf, keywordOf, notPositive, syntaxError, type Words } from './arguments.js';
import { type CollectionCommand, commandsOn, type KeyCommands } from './command.js';
import { doubleReply, notAFloat, parseDouble, printDouble } from './floats.js';
import { countWhere, sampling, scanning } from './members.js';
import { popFirst } from './pop-first.js';
import { nameOf } from './step.js';

const { reading, changing } = commandsOn(SortedSet);

export const sortedSetCommands: KeyCommands = {
  zcard: reading(2, () => (set) => set.size),
  zscore: reading(3, (words) => (set) => doubleReply(set.scores.get(nameOf(words[2])))),
  zmscore: reading(
    -3,
    (words) => (set) => words.slice(2).map((word) => doubleReply(set.scores.get(nameOf(word)))),
  ),
  zrank: reading(3, (words) => (set) => set.rankOf(nameOf(words[2])) ?? null),
  zrevrank: reading(3, (words) => (set) => {
    const rank = set.rankOf(nameOf(words[2]));
    return rank === undefined ? null : set.size - 1 - rank;
  }),
  zscan: reading(
    -3,
    scanning(
      (set) => set.scores,
      (set, member) => [member, printDouble(set.scores.get(member)!)],
      { inOrder: (set) => set.sorted.map(({ member }) => member) },
    ),
  ),
  zrandmember: reading(
    -2,
    sampling('withscores', (set) => set.sorted.map(pairOf)),
  ),

  zadd: changing(-4, (words) => zadd(words, new Set())),
  zincrby: changing(4, (words) => zadd(words, new Set(['incr']))),
  zrem: changing(-3, (words) => (set) => countWhere(words.slice(2), (word) => set.delete(nameOf(word)))),
  zpopmin: changing(-2, popping({ isAtEnd: false })),
  zpopmax: changing(-2, popping({ isAtEnd: true })),
  zmpop: popFirst(SortedSet, ['min', 'max'], pop),
};

/** Lists members, with or without their scores. */
export function membersReply(members: readonly Scored[], withScores: boolean): Reply {
  return withScores ? { pairs: members.map(pairOf) } : members.map(({ member }) => member);
}

function pairOf({ member, score }: Scored): readonly [string, Reply] {
  return [member, doubleReply(score)];
}

const zaddOptions = ['nx', 'xx', 'gt', 'lt', 'ch', 'incr'];

function zadd(words: Words, options: Set<string>): (set: SortedSet) => Reply {
  let at = 2;
  while (at < words.length && zaddOptions.includes(keywordOf(words[at]))) options.add(keywordOf(words[at++]));
  const [nx, xx, gt, lt, ch, incr] = zaddOptions.map((option) => options.has(option));
  if (at === words.length || (words.length - at) % 2 === 1) throw syntaxError();
  if (nx && xx) throw new CommandError('ERR XX and NX options at the same time are not compatible');
  if ([nx, gt, lt].filter(Boolean).length > 1)
    throw new CommandError('ERR GT, LT, and/or NX options at the same time are not compatible');
  if (incr && words.length - at > 2)
    throw new CommandError('ERR INCR option supports a single increment-element pair');
  const given: Scored[] = [];
  for (; at < words.length; at += 2) given.push({ member: nameOf(words[at + 1]), score: scoreOf(words[at]) });
  return (set) => {
    const { size, edits } = set;
    let last: number | undefined;
    for (const { member, score: operand } of given) {
      const old = set.scores.get(member);
      if (old === undefined ? xx : nx) continue;
      const score = incr ? (old ?? 0) + operand : operand;
      if (Number.isNaN(score)) throw new CommandError('ERR resulting score is not a number (NaN)');
      if (old !== undefined && ((gt && score <= old) || (lt && score >= old))) continue;
      set.set({ member, score });
      last = score;
    }
    if (incr) return doubleReply(last);
    return ch ? set.edits - edits : set.size - size;
  };
}

function scoreOf(word: Buffer | undefined): number {
  const score = parseDouble(nameOf(word));
  if (score === undefined) throw new CommandError(notAFloat);
  return score;
}

function pop(set: SortedSet, count: number, isAtEnd: boolean): Pair[] {
  const popped = isAtEnd
    ? set.remove(Math.max(0, set.size - count), set.size).reverse()
    : set.remove(0, count);
  return popped.map(pairOf);
}

function popping({ isAtEnd }: { readonly isAtEnd: boolean }): CollectionCommand<SortedSet> {
  return (words) => {
    if (words.length > 3) throw syntaxError();
    if (words.length === 2) return (set) => pop(set, 1, isAtEnd).flat();
    const count = countOf(words[2], 0, notPositive);
    return (set) => ({ pairs: pop(set, count, isAtEnd) });
  };
}
