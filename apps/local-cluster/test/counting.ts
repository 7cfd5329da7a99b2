import { expect } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { range } from './in-flight.js';
import { isPassing } from './passing-failure.js';

export interface Tally {
  readonly key: string;
  acknowledged: number;
  /** The errors of the increments that may have been applied. */
  readonly unknown: Error[];
  readonly notApplied: Error[];
}

/**
 * Every client increments every counter, twice at a time, until `work` is done. No two increments may get the same sum, and each counter
 * must end between its acknowledged increments and those plus the unknown ones.
 */
export async function countDuring(
  clients: readonly KvClient[],
  keys: readonly string[],
  work: () => Promise<void>,
): Promise<Tally[]> {
  const tallies = keys.map((key): Tally => ({ key, acknowledged: 0, unknown: [], notApplied: [] }));
  const sums = new Set<string>();
  const load = { isOver: false };
  const count = async (client: KvClient, tally: Tally): Promise<void> => {
    while (!load.isOver) {
      try {
        sums.add(`${tally.key}=${await client.increment(tally.key)}`);
        tally.acknowledged += 1;
      } catch (error) {
        if (!isPassing(error)) throw error;
        (error.outcome === 'not-applied' ? tally.notApplied : tally.unknown).push(error);
      }
    }
  };
  const callers = clients.flatMap((client) =>
    tallies.flatMap((tally) => range(2).map(() => count(client, tally))),
  );
  await Promise.all([work(), ...callers].map((each) => each.finally(() => (load.isOver = true))));

  expect(sums.size).toBe(tallies.reduce((sum, { acknowledged }) => sum + acknowledged, 0));
  for (const { key, acknowledged, unknown } of tallies) {
    const counted = Number(await clients[0]!.get(key));
    expect(acknowledged).toBeGreaterThan(0);
    expect(counted).toBeGreaterThanOrEqual(acknowledged);
    expect(counted).toBeLessThanOrEqual(acknowledged + unknown.length);
  }
  return tallies;
}

export function failuresOf(tallies: readonly Tally[]): Error[] {
  return tallies.flatMap(({ unknown, notApplied }) => [...unknown, ...notApplied]);
}
