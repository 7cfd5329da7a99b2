import { expect } from '@jest/globals';
import type { Namespace } from '@kv/client';

import { inFlight, range } from './in-flight.js';

/** Every operation that all releases have, one at a time and many at once: clients send them in different ways. */
export async function useEverything(client: Namespace, prefix: string): Promise<void> {
  for (const width of [1, 100]) {
    const keys = range(width === 1 ? 150 : 300).map((index) => `${prefix}/${width}/${index}`);
    await inFlight(width, keys, (key) => client.put(key, 'first', { ttlMs: 3_600_000 }));
    const results = await inFlight(width, keys, (key) => client.put(key, `of ${key}`));
    for (const { previous } of results) expectPrevious(previous, 'first');
    expect(await inFlight(width, keys, (key) => client.get(key))).toEqual(keys.map((key) => `of ${key}`));
    const [deleted, ...kept] = keys;
    expectPrevious((await client.delete(deleted!)).previous, `of ${deleted}`);
    expect(await client.get(deleted!)).toBeUndefined();
    expect(await scannedKeys(client, `${prefix}/${width}/`)).toEqual(kept.sort());
  }
  // A read at level one is sure to see a write only if that was at level all, and the other way round.
  const readLevels = { one: 'all', all: 'one', quorum: 'quorum', linearizable: 'linearizable' } as const;
  for (const consistency of ['one', 'quorum', 'all', 'linearizable'] as const) {
    const key = `${prefix}/${consistency}`;
    await client.put(key, consistency, { consistency });
    expect(await client.get(key, { consistency: readLevels[consistency] })).toBe(consistency);
  }
}

export async function scannedKeys(client: Namespace, prefix: string): Promise<string[]> {
  const keys = [];
  for await (const { key } of client.scan({ prefix })) keys.push(key);
  return keys.sort();
}

/** Lists keys in order, which the first release cannot do. */
export async function orderedKeys(client: Namespace, prefix: string): Promise<string[]> {
  const keys = [];
  for await (const key of client.keys({ prefix })) keys.push(key);
  return keys;
}

/** Where an attempt was repeated, the previous value is `unknown`, a symbol of each release's own. */
function expectPrevious(previous: unknown, expected: string): void {
  if (typeof previous !== 'symbol') expect(previous).toBe(expected);
}
