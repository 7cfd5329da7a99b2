import { CommandError } from '../resp/errors.js';
import { nullArray, ok, type Reply } from '../resp/reply.js';
import { List } from '../values/collections.js';
import { collectionOf, edit } from '../values/value.js';
import {
  choiceOf,
  countOf,
  keywordOf,
  notPositive,
  numberOf,
  sliceOf,
  syntaxError,
  type Words,
  wrongArity,
} from './arguments.js';
import {
  type CollectionCommand,
  commandsOn,
  joint,
  type KeyCommands,
  keyPlaces,
  type Planner,
  writer,
} from './command.js';
import { popFirst } from './pop-first.js';
import { hints, nameOf } from './step.js';

const { reading, changing } = commandsOn(List);
const ends = ['left', 'right'] as const;

export const listCommands: KeyCommands = {
  llen: reading(2, () => (list) => list.size),
  lindex: reading(
    3,
    (words) => (list) => (list.size === 0 ? null : (list.items().at(numberOf(words[2])) ?? null)),
  ),
  lrange: reading(
    4,
    ranged((list, start, end) => list.items().slice(start, end)),
  ),
  lpos: reading(-3, lpos),

  lpush: changing(-3, pushing({ isAtEnd: false, creates: true })),
  rpush: changing(-3, pushing({ isAtEnd: true, creates: true })),
  lpushx: changing(-3, pushing({ isAtEnd: false, creates: false })),
  rpushx: changing(-3, pushing({ isAtEnd: true, creates: false })),
  lpop: changing(-2, popping({ isAtEnd: false })),
  rpop: changing(-2, popping({ isAtEnd: true })),
  lmpop: popFirst(List, ends, pop),
  lset: changing(4, lset),
  linsert: changing(5, linsert),
  lrem: changing(4, lrem),
  ltrim: changing(4, ranged(trim)),
  lmove: writer(
    5,
    moving((words) => words.slice(3).map((word) => choiceOf(word, ends) === 1)),
    keyPlaces.two,
  ),
  rpoplpush: writer(
    3,
    moving(() => [true, false]),
    keyPlaces.two,
  ),
};

function ranged(use: (list: List, start: number, end: number) => Reply): CollectionCommand<List> {
  return (words) => {
    const start = numberOf(words[2]);
    const stop = numberOf(words[3]);
    return (list) => use(list, ...sliceOf(start, stop, list.size));
  };
}

function trim(list: List, start: number, end: number): Reply {
  list.splice(end, list.size);
  list.splice(0, start);
  return ok;
}

function push(list: List, elements: readonly string[], isAtEnd: boolean): void {
  if (isAtEnd) list.splice(list.size, list.size, elements);
  else list.splice(0, 0, elements.toReversed());
}

function pop(list: List, count: number, isAtEnd: boolean): string[] {
  return isAtEnd ? list.splice(Math.max(0, list.size - count), list.size).reverse() : list.splice(0, count);
}

function pushing({ isAtEnd, creates }: Record<'isAtEnd' | 'creates', boolean>): CollectionCommand<List> {
  return (words) => (list) => {
    if (creates || list.size > 0) push(list, words.slice(2).map(nameOf), isAtEnd);
    return list.size;
  };
}

function popping({ isAtEnd }: { readonly isAtEnd: boolean }): CollectionCommand<List> {
  return (words) => {
    if (words.length > 3) throw wrongArity(keywordOf(words[0]));
    if (words.length === 2) return (list) => pop(list, 1, isAtEnd)[0] ?? null;
    const count = countOf(words[2], 0, notPositive);
    return (list) => (list.size === 0 ? nullArray : pop(list, count, isAtEnd));
  };
}

function lset(words: Words): (list: List) => Reply {
  return (list) => {
    if (list.size === 0) throw new CommandError('ERR no such key');
    const index = numberOf(words[2]);
    const at = index < 0 ? list.size + index : index;
    if (at < 0 || at >= list.size) throw new CommandError('ERR index out of range');
    list.splice(at, at + 1, [nameOf(words[3])]);
    return ok;
  };
}

function linsert(words: Words): (list: List) => Reply {
  const offset = choiceOf(words[2], ['before', 'after']);
  return (list) => {
    const pivot = list.items().indexOf(nameOf(words[3]));
    if (pivot < 0) return list.size === 0 ? 0 : -1;
    list.splice(pivot + offset, pivot + offset, [nameOf(words[4])]);
    return list.size;
  };
}

function lrem(words: Words): (list: List) => Reply {
  const count = numberOf(words[2]);
  return (list) => {
    const found = indexesOf(list, nameOf(words[3]));
    const removed = new Set(count > 0 ? found.slice(0, count) : found.slice(count));
    if (removed.size > 0)
      list.splice(
        0,
        list.size,
        list.items().filter((_, at) => !removed.has(at)),
      );
    return removed.size;
  };
}

function lpos(words: Words): (list: List) => Reply {
  let rank = 1;
  let distance = Infinity;
  let count: number | undefined;
  for (let at = 3; at < words.length; at += 2) {
    const option = keywordOf(words[at]);
    const value = words[at + 1];
    if (value === undefined) throw syntaxError();
    if (option === 'count') count = countOf(value, 0, "COUNT can't be negative") || Infinity;
    else if (option === 'maxlen') distance = countOf(value, 0, "MAXLEN can't be negative") || Infinity;
    else if (option !== 'rank') throw syntaxError();
    else if ((rank = numberOf(value)) === 0) throw new CommandError(zeroRank);
  }
  return (list) => {
    const all = indexesOf(list, nameOf(words[2]));
    const near =
      rank > 0 ? all.filter((at) => at < distance) : all.filter((at) => at >= list.size - distance).reverse();
    const found = near.slice(Math.abs(rank) - 1);
    return count === undefined ? (found[0] ?? null) : found.slice(0, count);
  };
}

const zeroRank =
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list";

function indexesOf(list: List, element: string): number[] {
  return list.items().flatMap((each, at) => (each === element ? [at] : []));
}

/** `endsOf` says for the source and for the destination whether its end is used, instead of its start. */
function moving(endsOf: (words: Words) => readonly boolean[]): Planner {
  return (words, scope) => {
    const [popsEnd, pushesEnd] = endsOf(words) as [boolean, boolean];
    const keys = words.slice(1, 3).map((word) => scope.database.keyOf(word));
    const [from, to] = keys.map(nameOf) as [string, string];
    return joint(keys, hints.changes, scope, (entries) => {
      const element = collectionOf(List, entries.get(from))
        .items()
        .at(popsEnd ? -1 : 0);
      if (element === undefined) return null;
      const pushed = edit(List, entries.get(to), (list) => {
        if (from === to) pop(list, 1, popsEnd);
        push(list, [element], pushesEnd);
      });
      if (from !== to)
        entries.set(from, edit(List, entries.get(from), (list) => pop(list, 1, popsEnd)).entry);
      entries.set(to, pushed.entry);
      return element;
    });
  };
}
