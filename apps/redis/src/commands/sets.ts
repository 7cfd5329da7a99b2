import type { Reply } from '../resp/reply.js';
import { MemberSet } from '../values/collections.js';
import { collectionOf, edit } from '../values/value.js';
import { countOf, notPositive, syntaxError, type Words } from './arguments.js';
import { commandsOn, joint, type KeyCommands, keyPlaces, type Scope, writer } from './command.js';
import { countWhere, sample, sampling, scanning } from './members.js';
import { hints, nameOf, type Plan } from './step.js';

const { reading, changing } = commandsOn(MemberSet);

export const setCommands: KeyCommands = {
  scard: reading(2, () => (set) => set.size),
  smembers: reading(2, () => (set) => ({ set: set.items() })),
  sismember: reading(3, (words) => (set) => Number(set.members.has(nameOf(words[2])))),
  smismember: reading(
    -3,
    (words) => (set) => words.slice(2).map((word) => Number(set.members.has(nameOf(word)))),
  ),
  sscan: reading(
    -3,
    scanning(
      (set) => set.members,
      (_, member) => [member],
    ),
  ),
  srandmember: reading(
    -2,
    sampling(undefined, (set) => set.items().map((member) => [member, null])),
  ),

  sadd: changing(-3, (words) => (set) => countWhere(words.slice(2), (word) => set.add(nameOf(word)))),
  srem: changing(-3, (words) => (set) => countWhere(words.slice(2), (word) => set.delete(nameOf(word)))),
  spop: changing(-2, spop),
  smove: writer(4, smove, keyPlaces.two),
};

function spop(words: Words, { randomInteger }: Scope): (set: MemberSet) => Reply {
  if (words.length > 3) throw syntaxError();
  const count = words.length === 3 ? countOf(words[2], 0, notPositive) : undefined;
  const seed = randomInteger();
  return (set) => {
    const popped = sample(set.items(), count ?? 1, seed);
    for (const member of popped) set.delete(member);
    return count === undefined ? (popped[0] ?? null) : { set: popped };
  };
}

function smove(words: Words, scope: Scope): Plan {
  const keys = words.slice(1, 3).map((word) => scope.database.keyOf(word));
  const [from, to, member] = [...keys, words[3]].map(nameOf) as [string, string, string];
  return joint(keys, hints.changes, scope, (entries) => {
    if (entries.get(from) === undefined) return 0;
    const [source] = [from, to].map((name) => collectionOf(MemberSet, entries.get(name)));
    if (!source!.members.has(member)) return 0;
    if (from === to) return 1;
    entries.set(to, edit(MemberSet, entries.get(to), (set) => set.add(member)).entry);
    entries.set(from, edit(MemberSet, entries.get(from), (set) => set.delete(member)).entry);
    return 1;
  });
}
