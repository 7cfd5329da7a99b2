import { CommandError } from '../resp/errors.js';
import { ok } from '../resp/reply.js';
import { stringOf } from '../values/value.js';
import { joint, type KeyCommands, keyPlaces, type Planner, writer } from './command.js';
import { sum } from './reads.js';
import { hints, type KeyStep, nameOf, planOf } from './step.js';

const counting: KeyStep['apply'] = (entry) => ({ reply: Number(entry !== undefined), entry: undefined });
const getting: KeyStep['apply'] = (entry) => ({ reply: stringOf(entry), entry: undefined });

const del: Planner = (words, { database }) => ({
  steps: words
    .slice(1)
    .map((key) => ({ key: database.keyOf(key), apply: counting, hint: hints.deletes, ignoresValue: true })),
  combine: sum,
});

const getdel: Planner = (words, { database }) =>
  planOf({ key: database.keyOf(words[1]), apply: getting, hint: hints.deletes });

export const deleteCommands: KeyCommands = {
  del: writer(-2, del, keyPlaces.all),
  unlink: writer(-2, del, keyPlaces.all),
  getdel: writer(2, getdel),
  rename: writer(3, rename({ replaces: true }), keyPlaces.two),
  renamenx: writer(3, rename({ replaces: false }), keyPlaces.two),
};

function rename({ replaces }: { readonly replaces: boolean }): Planner {
  return (words, scope) => {
    const keys = words.slice(1).map((word) => scope.database.keyOf(word));
    const [from, to] = keys.map(nameOf) as [string, string];
    return joint(keys, hints.changes, scope, (entries) => {
      const entry = entries.get(from);
      if (entry === undefined) throw new CommandError('ERR no such key');
      if (!replaces && entries.get(to) !== undefined) return 0;
      // The version stays behind, or a WATCH of the new key would compare it.
      if (from !== to)
        entries.set(from, undefined).set(to, { value: entry.value, expiresAtMs: entry.expiresAtMs });
      return replaces ? ok : 1;
    });
  };
}
