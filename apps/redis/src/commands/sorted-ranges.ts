/** The commands on a range of a sorted set, which is given by ranks, by scores or by members. */
import { CommandError } from '../resp/errors.js';
import { type Scored, SortedSet } from '../values/sorted-set.js';
import { collectionOf } from '../values/value.js';
import { keywordOf, numberOf, sliceOf, syntaxError, type Words } from './arguments.js';
import {
  commandsOn,
  joint,
  type KeyCommand,
  type KeyCommands,
  keyPlaces,
  type Scope,
  writer,
} from './command.js';
import { parseDouble } from './floats.js';
import { storeSorted } from './set-algebra.js';
import { membersReply } from './sorted-sets.js';
import { hints, nameOf, type Plan } from './step.js';

type Order = 'byrank' | 'byscore' | 'bylex';

/** A name such as ZREVRANGEBYSCORE fixes the order and the direction of a range. ZRANGE and ZRANGESTORE take both as options. */
interface Given {
  readonly order?: Order;
  readonly isReversed?: boolean;
}

const { reading, changing } = commandsOn(SortedSet);

export const sortedRangeCommands: KeyCommands = {
  zcount: counting('byscore'),
  zlexcount: counting('bylex'),
  zrange: listing({}),
  zrevrange: listing({ order: 'byrank', isReversed: true }),
  zrangebyscore: listing({ order: 'byscore', isReversed: false }),
  zrevrangebyscore: listing({ order: 'byscore', isReversed: true }),
  zrangebylex: listing({ order: 'bylex', isReversed: false }),
  zrevrangebylex: listing({ order: 'bylex', isReversed: true }),
  zrangestore: writer(-5, zrangestore, keyPlaces.two),
  zremrangebyrank: removing('byrank'),
  zremrangebyscore: removing('byscore'),
  zremrangebylex: removing('bylex'),
};

function counting(order: Order): KeyCommand {
  return reading(4, (words) => {
    const ranksIn = rangeOf(order, words[2], words[3]);
    return (set) => {
      const [start, end] = ranksIn(set);
      return end - start;
    };
  });
}

function removing(order: Order): KeyCommand {
  return changing(4, (words) => {
    const ranksIn = rangeOf(order, words[2], words[3]);
    return (set) => set.remove(...ranksIn(set)).length;
  });
}

function listing(given: Given): KeyCommand {
  return reading(-4, (words) => {
    const { select, withScores } = queryOf(words.slice(2), given, { mayHaveScores: true });
    return (set) => membersReply(select(set), withScores);
  });
}

function zrangestore(words: Words, scope: Scope): Plan {
  const { select } = queryOf(words.slice(3), {}, { mayHaveScores: false });
  const keys = words.slice(1, 3).map((word) => scope.database.keyOf(word));
  return joint(keys, hints.changes, scope, (entries) =>
    storeSorted(entries, keys[0]!, select(collectionOf(SortedSet, entries.get(nameOf(keys[1]))))),
  );
}

/** Parses the two bounds of a range and the options after them. */
function queryOf(
  words: Words,
  given: Given,
  { mayHaveScores }: { readonly mayHaveScores: boolean },
): { readonly select: (set: SortedSet) => Scored[]; readonly withScores: boolean } {
  let { order, isReversed } = given;
  let withScores = false;
  let offset = 0;
  let limit = -1;
  for (let at = 2; at < words.length; at += 1) {
    const option = keywordOf(words[at]);
    if (option === 'withscores' && mayHaveScores) withScores = true;
    else if (option === 'limit' && at + 2 < words.length) {
      offset = numberOf(words[++at]);
      limit = numberOf(words[++at]);
    } else if (option === 'rev' && isReversed === undefined) isReversed = true;
    else if ((option === 'byscore' || option === 'bylex') && order === undefined) order = option;
    else throw syntaxError();
  }
  order ??= 'byrank';
  if (order === 'byrank' && limit !== -1)
    throw new CommandError(
      'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
    );
  if (order === 'bylex' && withScores)
    throw new CommandError('ERR syntax error, WITHSCORES not supported in combination with BYLEX');
  const isByRank = order === 'byrank';
  const ranksIn =
    isReversed && !isByRank ? rangeOf(order, words[1], words[0]) : rangeOf(order, words[0], words[1]);
  const select = (set: SortedSet): Scored[] => {
    let [start, end] = ranksIn(set);
    if (isByRank && isReversed) [start, end] = [set.size - end, set.size - start];
    const skipped = isByRank ? 0 : offset < 0 ? Infinity : offset;
    const count = Math.min(end - start - skipped, limit < 0 ? Infinity : limit);
    if (count <= 0) return [];
    const first = isReversed ? end - skipped - count : start + skipped;
    const members = set.sorted.slice(first, first + count);
    return isReversed ? members.reverse() : members;
  };
  return { select, withScores };
}

/** Returns a function that finds the first rank of the range, and the rank after its last. */
function rangeOf(
  order: Order,
  min: Buffer | undefined,
  max: Buffer | undefined,
): (set: SortedSet) => [number, number] {
  if (order === 'byrank') {
    const start = numberOf(min);
    const stop = numberOf(max);
    return (set) => sliceOf(start, stop, set.size);
  }
  const boundOf = order === 'byscore' ? scoreBoundOf : memberBoundOf;
  const isReached = boundOf(nameOf(min), 'min');
  const isPassed = boundOf(nameOf(max), 'max');
  return (set) => {
    const start = set.search(isReached);
    return [start, Math.max(start, set.search(isPassed))];
  };
}

/** Says whether a member lies behind a bound. */
type Bound = (scored: Scored) => boolean;

function scoreBoundOf(text: string, side: 'min' | 'max'): Bound {
  const isExclusive = text.startsWith('(');
  // Redis reads an empty bound as 0.
  const bound = parseDouble(text.slice(Number(isExclusive)).trimStart() || '0');
  if (bound === undefined) throw new CommandError('ERR min or max is not a float');
  return isExclusive === (side === 'min') ? ({ score }) => score > bound : ({ score }) => score >= bound;
}

function memberBoundOf(text: string, side: 'min' | 'max'): Bound {
  if (text === '-' || text === '+') return () => text === '-';
  if (!/^[([]/.test(text)) throw new CommandError('ERR min or max not valid string range item');
  const bound = text.slice(1);
  return text.startsWith('(') === (side === 'min')
    ? ({ member }) => member > bound
    : ({ member }) => member >= bound;
}
