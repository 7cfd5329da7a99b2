import { nullArray, type Reply } from '../resp/reply.js';
import type { Collection, CollectionType } from '../values/collections.js';
import { edit } from '../values/value.js';
import { choiceOf, countOf, syntaxError } from './arguments.js';
import { joint, type KeyCommand, keyPlaces, type Planner, writer } from './command.js';
import { hints, nameOf } from './step.js';

/** Implements LMPOP or ZMPOP, which pop from the first of their keys that exists. `ends` has the keywords of the start and of the end. */
export function popFirst<C extends Collection>(
  Type: CollectionType<C>,
  ends: readonly [string, string],
  pop: (collection: C, count: number, isAtEnd: boolean) => Reply,
): KeyCommand {
  const plan: Planner = (words, scope) => {
    const keyCount = countOf(words[1], 1, 'numkeys should be greater than 0');
    const [end, option, value, ...rest] = words.slice(2 + keyCount);
    if (end === undefined) throw syntaxError();
    const isAtEnd = choiceOf(end, ends) === 1;
    if (option !== undefined) choiceOf(option, value === undefined ? [] : ['count']);
    const count = value === undefined ? 1 : countOf(value, 1, 'count should be greater than 0');
    if (rest.length > 0) throw syntaxError();
    const keys = words.slice(2, 2 + keyCount).map((word) => scope.database.keyOf(word));
    return joint(keys, hints.changes, scope, (entries) => {
      const key = keys.find((each) => entries.get(nameOf(each)) !== undefined);
      if (key === undefined) return nullArray;
      const { reply, entry } = edit(Type, entries.get(nameOf(key)), (found) => pop(found, count, isAtEnd));
      entries.set(nameOf(key), entry);
      return [scope.database.wordOf(key), reply];
    });
  };
  return writer(-4, plan, keyPlaces.counted);
}
