/** What the commands of hashes, sets and sorted sets have in common: scanning the members, and picking some at random. */
import {
  grownPageFieldsMax,
  randomMembersMax,
  repeatedMembersBytesMax,
  unpagedMembersMax,
} from '../limits.js';
import { refusal } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Collection } from '../values/collections.js';
import { type Page, ScanOrder } from '../values/scan-order.js';
import { choiceOf, numberOf, syntaxError, type Words } from './arguments.js';
import type { CollectionCommand } from './command.js';
import { cursorOf, scanOptionsOf } from './scan-options.js';

export function countWhere<Item>(items: readonly Item[], holds: (item: Item) => boolean): number {
  return items.filter((item) => holds(item)).length;
}

/** Implements HSCAN, SSCAN or ZSCAN. Without COUNT, one call returns all members that are left. As in Redis, MATCH filters each page. */
export function scanning<C extends Collection>(
  membersOf: (collection: C) => ReadonlySet<string> | ReadonlyMap<string, unknown>,
  rowOf: (collection: C, member: string) => readonly string[],
  { inOrder = (collection: C): Iterable<string> => membersOf(collection).keys(), pageFactor = 1 } = {},
): CollectionCommand<C> {
  const pageOf = (collection: C, cursor: number, count: number): Page => {
    const present = membersOf(collection);
    if (cursor === 0 && collection.size <= Math.max(count, unpagedMembersMax))
      return { members: [...inOrder(collection)], cursor: 0 };
    collection.scanOrder ??= new ScanOrder(present.keys());
    const members: string[] = [];
    do {
      const page = collection.scanOrder.pageAt(cursor, count - members.length);
      for (const member of page.members) if (present.has(member)) members.push(member);
      cursor = page.cursor;
    } while (cursor !== 0 && members.length < count);
    return { members, cursor };
  };
  return (words, { budget, isScript }) => {
    const cursor = cursorOf(words[2]);
    return (collection) => {
      // Redis validates the options only after it has found the key.
      const { glob, count = Infinity, type } = scanOptionsOf(collection.size === 0 ? [] : words.slice(3));
      if (type !== undefined) throw syntaxError();
      // The pages of a script wait for no write, and larger ones could take it beyond its limits.
      const grownCount = isScript ? count : Math.min(pageFactor * count, grownPageFieldsMax);
      const page = pageOf(collection, cursor, Math.max(count, grownCount));
      const matches = page.members.filter((member) => glob.matches(Buffer.from(member, 'latin1'), budget));
      return [String(page.cursor), matches.flatMap((member) => rowOf(collection, member))];
    };
  };
}

/** Implements HRANDFIELD, SRANDMEMBER or ZRANDMEMBER. With `option`, each member comes with its value or score. */
export function sampling<C>(
  option: string | undefined,
  rowsOf: (collection: C) => readonly (readonly [string, Reply])[],
): CollectionCommand<C> {
  return (words, { randomInteger }) => {
    const count = words.length === 2 ? undefined : sampleCountOf(words, option);
    const seed = randomInteger();
    return (collection) => {
      const rows = sample(rowsOf(collection), count ?? 1, seed);
      if (count === undefined) return rows[0]?.[0] ?? null;
      if (words.length < 4) return withinReplyLimit(rows.map(([member]) => member));
      withinReplyLimit(rows.flat());
      return { pairs: rows };
    };
  };
}

/** Checks a reply that may repeat members, while it still consists of references to them. @throws CommandError */
export function withinReplyLimit(items: readonly Reply[]): readonly Reply[] {
  const bytes = items.reduce<number>((sum, item) => sum + (typeof item === 'string' ? item.length : 0), 0);
  if (bytes <= repeatedMembersBytesMax) return items;
  throw refusal(
    `a reply that repeats members may have ${repeatedMembersBytesMax} bytes, and this one would have ${bytes}`,
  );
}

/** Picks `count` different items, or `-count` items that may repeat. The same seed picks the same items, which keeps a step pure. */
export function sample<Item>(items: readonly Item[], count: number, seed: number): Item[] {
  // This is the generator of Park and Miller.
  let state = 1 + (seed % 2_147_483_646);
  const below = (bound: number): number => (state = (state * 48_271) % 2_147_483_647) % bound;
  if (count < 0)
    return Array.from({ length: items.length === 0 ? 0 : -count }, () => items[below(items.length)]!);
  const left = [...items];
  return Array.from({ length: Math.min(count, items.length) }, () => {
    const at = below(left.length);
    const picked = left[at]!;
    left[at] = left.at(-1)!;
    left.pop();
    return picked;
  });
}

function sampleCountOf(words: Words, option: string | undefined): number {
  if (option === undefined && words.length > 3) throw syntaxError();
  const count = numberOf(words[2]);
  if (words.length > 4) throw syntaxError();
  if (words.length === 4) choiceOf(words[3], [option!]);
  if (count < -randomMembersMax) throw refusal(`a command may pick ${randomMembersMax} members at random`);
  return count;
}
