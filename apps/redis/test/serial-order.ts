/** Draws commands on a few keys, and lets a real Redis search for an order in which it gives the replies that concurrent clients got. */
import type { SeededRandom } from '@kv/testing';

import type { RawClient } from './raw-client.js';

type Commands = Parameters<RawClient['pipeline']>;

/** One command or transaction. Its times only tell which calls had ended before others began. */
export interface Call {
  readonly commands: Commands;
  readonly replies: readonly string[];
  readonly beganAt: number;
  readonly endedAt: number;
}

const counters = ['a', 'b', 'c', 'd'];
const lists = ['x', 'y'];
const allKeys = [...counters, ...lists];

export const stateScript = [
  'EVAL',
  "return {redis.call('mget', 'a', 'b', 'c', 'd'), redis.call('lrange', 'x', 0, -1), redis.call('lrange', 'y', 0, -1)}",
  0,
];

export function overlappingCommand(random: SeededRandom, id: string): Commands {
  const [one, two, from, to] = [counters, counters, lists, lists].map((keys) => random.pick(keys));
  const value = Number(id);
  const script = (source: string, ...keys: unknown[]) => ['EVAL', source, keys.length, ...keys.map(String)];
  return random.pick<Commands>([
    [`INCR ${one}`],
    [`GET ${one}`],
    [`SET ${one} ${value}`],
    [`GETDEL ${one}`],
    [`MSET ${one} ${value} ${two} ${value}`],
    [`RENAME ${one} ${two}`],
    [`LPUSH ${to} ${value}`],
    [`RPOPLPUSH ${from} ${to}`],
    ['MULTI', `INCR ${one}`, `RPOP ${from}`, `GET ${two}`, 'EXEC'],
    [script("return redis.call('incrby', KEYS[2], redis.call('incr', KEYS[1]) % 7)", one, two)],
    [script("return redis.call('incr', string.char(97 + redis.call('incr', KEYS[1]) % 4))", one)],
    [script(`return redis.call('set', '${two}', redis.call('llen', KEYS[1]))`, from)],
  ]);
}

/** Returns such an order and leaves Redis in its last state, or returns `undefined` and leaves Redis unchanged. */
export async function serialOrder(calls: readonly Call[], redis: RawClient): Promise<Call[] | undefined> {
  const deadEnds = new Set<string>();
  const copy = (from: string, to: string) =>
    allKeys.flatMap((key) => [`DEL ${to}${key}`, `COPY ${from}${key} ${to}${key}`]);
  const search = async (left: readonly Call[]): Promise<Call[] | undefined> => {
    if (left.length === 0) return [];
    const saved = `saved:${left.length}:`;
    const [state] = await redis.pipeline(stateScript, ...copy('', saved));
    const situation = `${left.map((call) => calls.indexOf(call)).join()} ${state}`;
    if (deadEnds.has(situation)) return undefined;
    for (const call of left.filter(({ beganAt }) => left.every(({ endedAt }) => endedAt >= beganAt))) {
      const fits = (await redis.pipeline(...call.commands)).join() === call.replies.join();
      const rest = fits ? await search(left.filter((other) => other !== call)) : undefined;
      if (rest !== undefined) return [call, ...rest];
      await redis.pipeline(...copy(saved, ''));
    }
    deadEnds.add(situation);
    return undefined;
  };
  return search(calls.toSorted((one, other) => one.endedAt - other.endedAt));
}
