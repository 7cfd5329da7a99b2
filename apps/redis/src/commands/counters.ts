import { CommandError } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';
import { stringOf } from '../values/value.js';
import { integerOf, isInt64, notAnInteger, parseInteger, type Words } from './arguments.js';
import { costly, type KeyCommands, type Planner, type Scope, writer } from './command.js';
import { addLongDoubles, notAFloat, parseLongDouble } from './floats.js';
import { hints, nameOf, type Plan, planOf } from './step.js';

export const counterCommands: KeyCommands = {
  incr: writer(
    2,
    adding(() => 1n),
  ),
  decr: writer(
    2,
    adding(() => -1n),
  ),
  incrby: writer(
    3,
    adding((words) => integerOf(words[2])),
  ),
  decrby: writer(3, adding(decrementOf)),
  incrbyfloat: writer(3, incrbyfloat),
};

/** @throws CommandError */
export function sumOf(before: bigint, by: bigint): bigint {
  if (isInt64(before + by)) return before + by;
  throw new CommandError('ERR increment or decrement would overflow');
}

function decrementOf(words: Words): bigint {
  const by = -integerOf(words[2]);
  if (!isInt64(by)) throw new CommandError('ERR decrement would overflow');
  return by;
}

function adding(incrementOf: (words: Words) => bigint): Planner {
  return (words, { database }) => {
    const by = incrementOf(words);
    return planOf({
      key: database.keyOf(words[1]),
      hint: { kind: 'adds', by },
      apply(entry) {
        const before = entry === undefined ? 0n : parseInteger(stringOf(entry)!);
        if (before === undefined) throw new CommandError(notAnInteger);
        const sum = sumOf(before, by);
        return { reply: sum, entry: { value: bulk(String(sum)), expiresAtMs: entry?.expiresAtMs } };
      },
    });
  };
}

function incrbyfloat(words: Words, scope: Scope): Plan {
  return costly(words[1], hints.changes, scope, (entry) => {
    const before = entry === undefined ? 0n : parseLongDouble(nameOf(Buffer.from(stringOf(entry)!)));
    const by = parseLongDouble(nameOf(words[2]));
    if (before === undefined || by === undefined) throw new CommandError(notAFloat);
    const sum = addLongDoubles(before, by);
    return { reply: sum, entry: { value: bulk(sum), expiresAtMs: entry?.expiresAtMs } };
  });
}
