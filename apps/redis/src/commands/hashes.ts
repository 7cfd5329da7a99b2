import { hashPageFactor } from '../limits.js';
import { CommandError } from '../resp/errors.js';
import { bulk, ok } from '../resp/reply.js';
import { Hash } from '../values/collections.js';
import { integerOf, keywordOf, parseInteger, type Words, wrongArity } from './arguments.js';
import { type CollectionCommand, commandsOn, type KeyCommands } from './command.js';
import { sumOf } from './counters.js';
import { addLongDoubles, notAFloat, parseLongDouble } from './floats.js';
import { countWhere, sampling, scanning, withinReplyLimit } from './members.js';
import { nameOf } from './step.js';

const { reading, changing } = commandsOn(Hash);

export const hashCommands: KeyCommands = {
  hget: reading(3, (words) => (hash) => hash.fields.get(nameOf(words[2])) ?? null),
  hmget: reading(
    -3,
    (words) => (hash) =>
      withinReplyLimit(words.slice(2).map((field) => hash.fields.get(nameOf(field)) ?? null)),
  ),
  hexists: reading(3, (words) => (hash) => Number(hash.fields.has(nameOf(words[2])))),
  hstrlen: reading(3, (words) => (hash) => hash.fields.get(nameOf(words[2]))?.length ?? 0),
  hlen: reading(2, () => (hash) => hash.size),
  hkeys: reading(2, () => (hash) => [...hash.fields.keys()]),
  hvals: reading(2, () => (hash) => [...hash.fields.values()]),
  hgetall: reading(2, () => (hash) => ({ map: [...hash.fields] })),
  hscan: reading(
    -3,
    scanning(
      (hash) => hash.fields,
      (hash, field) => [field, hash.fields.get(field)!],
      { pageFactor: hashPageFactor },
    ),
  ),
  hrandfield: reading(
    -2,
    sampling('withvalues', (hash) => [...hash.fields]),
  ),

  hset: changing(
    -4,
    setting((added) => added),
  ),
  hmset: changing(
    -4,
    setting(() => ok),
  ),
  hsetnx: changing(
    4,
    ([, , field, value]) =>
      (hash) =>
        Number(!hash.fields.has(nameOf(field)) && hash.set(nameOf(field), nameOf(value))),
  ),
  hdel: changing(-3, (words) => (hash) => countWhere(words.slice(2), (field) => hash.delete(nameOf(field)))),
  hincrby: changing(4, hincrby),
  hincrbyfloat: changing(4, hincrbyfloat),
};

function setting(replyOf: (added: number) => number | typeof ok): CollectionCommand<Hash> {
  return (words) => {
    if (words.length % 2 === 1) throw wrongArity(keywordOf(words[0]));
    return (hash) => {
      const { size } = hash;
      for (let at = 2; at < words.length; at += 2) hash.set(nameOf(words[at]), nameOf(words[at + 1]));
      return replyOf(hash.size - size);
    };
  };
}

function hincrby(words: Words): (hash: Hash) => bigint {
  const field = nameOf(words[2]);
  const by = integerOf(words[3]);
  return (hash) => {
    const before = parseInteger(bulk(hash.fields.get(field) ?? '0'));
    if (before === undefined) throw new CommandError('ERR hash value is not an integer');
    const sum = sumOf(before, by);
    hash.set(field, String(sum));
    return sum;
  };
}

function hincrbyfloat(words: Words): (hash: Hash) => string {
  const field = nameOf(words[2]);
  const by = parseLongDouble(nameOf(words[3]));
  if (by === undefined) throw new CommandError(notAFloat);
  if (by === 'infinite') throw new CommandError('ERR value is NaN or Infinity');
  return (hash) => {
    const before = parseLongDouble(hash.fields.get(field) ?? '0');
    if (before === undefined) throw new CommandError('ERR hash value is not a float');
    const sum = addLongDoubles(before, by);
    hash.set(field, sum);
    return sum;
  };
}
