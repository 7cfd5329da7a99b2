import { CommandError } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';
import { integerOf, isInt64, keyOf, notAnInteger, parseInteger, type Words } from './arguments.js';
import { type Plan, planOf } from './step.js';

export const incr = (words: Words): Plan => add(words[1], 1n);
export const decr = (words: Words): Plan => add(words[1], -1n);
export const incrby = (words: Words): Plan => add(words[1], integerOf(words[2]));

export function decrby(words: Words): Plan {
  const by = -integerOf(words[2]);
  if (!isInt64(by)) throw new CommandError('ERR decrement would overflow');
  return add(words[1], by);
}

function add(key: Buffer | undefined, by: bigint): Plan {
  return planOf({
    key: keyOf(key),
    hint: { kind: 'adds', by },
    apply(entry) {
      const before = entry === undefined ? 0n : parseInteger(entry.value);
      if (before === undefined) return { reply: { error: notAnInteger }, entry };
      const sum = before + by;
      if (!isInt64(sum)) return { reply: { error: 'ERR increment or decrement would overflow' }, entry };
      return { reply: sum, entry: { value: bulk(String(sum)), expiresAtMs: entry?.expiresAtMs } };
    },
  });
}
