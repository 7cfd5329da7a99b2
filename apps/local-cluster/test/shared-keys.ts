import { expect } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { countDuring, failuresOf } from './counting.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import type { ReleasedCluster } from './rolling-upgrade.js';
import { scannedKeys } from './use-everything.js';

const strongLevels = ['quorum', 'all', 'linearizable'] as const;
const rounds = range(5);

/** A released client knows neither promises nor renewed records, and still reads, scans and writes keys that others update. */
export async function expectKeysToBeShared({ releasedClient, todaysClient }: ReleasedCluster): Promise<void> {
  const tallies = await countDuring([todaysClient], ['shared/counter'], async () => {
    await readRisingCounter(releasedClient, todaysClient);
    await writeBesideUpdates(releasedClient, todaysClient);
  });
  expect(failuresOf(tallies)).toEqual([]);
}

async function readRisingCounter(released: KvClient, updater: KvClient): Promise<void> {
  const key = 'shared/counter';
  for (const consistency of rounds.flatMap(() => strongLevels)) {
    const sum = await updater.increment(key, 0);
    expect(Number(await released.get(key, { consistency }))).toBeGreaterThanOrEqual(sum);
    expect(Number((await released.get(key, { consistency: 'one' })) ?? 0)).toBeGreaterThanOrEqual(0);
    expect(await scannedKeys(released, key)).toEqual([key]);
  }
}

/** The updates keep the value as it is, so each strong write must be read back. */
async function writeBesideUpdates(released: KvClient, updater: KvClient): Promise<void> {
  const key = 'shared/value';
  const load = { isOver: false };
  const update = async (): Promise<void> => {
    // An update that races a plain write may end unknown.
    while (!load.isOver) await updater.increment(key, 0).catch(() => undefined);
  };
  const write = async (): Promise<void> => {
    for (const [value, consistency] of rounds.flatMap(() => strongLevels).entries()) {
      const put = () => released.put(key, String(value), { consistency, timeoutMs: 2_000 });
      // On a slow machine a ballot may overtake the ticket, and the put then ends unknown (rule 30).
      if (consistency === 'linearizable')
        await eventually('the put is acknowledged', () => put().then(Boolean, () => false));
      else await released.put(key, String(value), { consistency });
      expect(await released.get(key)).toBe(String(value));
    }
    await released.delete(key);
    expect([undefined, '0']).toContain(await released.get(key));
    // These come last, because a write at level one may beat a later write.
    for (const round of rounds) await released.put(key, String(round), { consistency: 'one' });
  };
  await Promise.all([update(), write().finally(() => (load.isOver = true))]);
}
