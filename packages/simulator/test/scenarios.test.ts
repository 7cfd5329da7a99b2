import { expect, it } from '@jest/globals';
import { isKvError } from '@kv/client';

import { profileNames, simulate, type Surroundings } from '../src/index.js';

const isLight = process.env['KV_TEST_LIGHT'] === '1';
const profiles = profileNames.filter((_, index) => !isLight || index % 4 === 0);

/** Most of these names have a meaning in the simulator's own workload. */
const keys = ['account', 'ada', 'cache', 'cold', 'counter', 'lock', 'serial'];

async function scenario({ client, sleep, nowMs }: Surroundings) {
  const kv = client();
  for (;;) {
    await sleep(2_000);
    try {
      await kv.transaction((tx) => keys.forEach((key) => tx.put(key, '1')));
      const found = [];
      for await (const key of kv.keys()) found.push(key);
      if (nowMs() > 8_000) return found;
    } catch (error) {
      if (!isKvError(error) || error.code === 'internal') throw error;
    }
  }
}

it.each(profiles)(
  'a scenario commits on any keys, and finds only those, under the faults of %s',
  async (profile) => {
    expect((await simulate({ seed: 1, profile, faults: true, scenario })).result).toEqual(keys);
  },
  60_000,
);
