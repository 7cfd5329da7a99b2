import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { range } from './in-flight.js';
import { isLight } from './stage.js';

interface Load {
  readonly client: Pick<KvClient, 'get' | 'put'>;
  readonly writers: number;
  /** Receives the last value that was acknowledged for each key. */
  readonly acknowledged: Map<string, string>;
}

/** Writes keys and reads each back until the change ends. No call may fail or show an older value. */
export async function keepWritingDuring<Result>(
  change: () => Promise<Result>,
  { client, writers, acknowledged }: Load,
): Promise<Result> {
  const load = { isOver: false };
  const writing = range(writers).map(async (writer) => {
    for (let round = 0; !load.isOver; round += 1) {
      const key = `${writer}/${round % 500}`;
      await client.put(key, String(round));
      acknowledged.set(key, String(round));
      expect(await client.get(key)).toBe(String(round));
      // Without a pause, the writers take much of the CPU time that the change needs.
      if (isLight) await sleep(100);
    }
  });
  const [result] = await Promise.all([change().finally(() => (load.isOver = true)), ...writing]);
  return result;
}
