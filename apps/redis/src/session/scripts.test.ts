import { expect, test } from '@jest/globals';

import { cachedScriptsMax, scriptsPerTurnMs } from '../limits.js';
import { Scripts } from './scripts.js';

test('the cache forgets the script that was used longest ago', async () => {
  const scripts = new Scripts({ nowMs: () => 0, monotonicMs: () => 0 });
  await scripts.load();
  const add = (index: number): Buffer => Buffer.from(scripts.add(Buffer.from(`return ${index}`)).sha);
  const [used, unused] = [add(0), add(1)];

  scripts.find(used);
  for (let index = 2; index <= cachedScriptsMax; index += 1) add(index);

  expect([used, unused].map((sha) => scripts.find(sha) !== undefined)).toEqual([true, false]);
});

test('slow scripts cannot hold the event loop for long by coming together', async () => {
  let monotonicMs = 0;
  const scripts = new Scripts({ nowMs: () => 0, monotonicMs: () => monotonicMs });
  await scripts.load();
  const slow = scripts.add(Buffer.from("return redis.call('ping')"));
  const run = () =>
    scripts.run(slow, { keys: [], args: [], call: () => (monotonicMs += 0.6 * scriptsPerTurnMs) });

  expect([run(), run(), run()].map(({ isAborted }) => isAborted)).toEqual([false, false, true]);
  await new Promise(setImmediate);
  expect(run().isAborted).toBe(false);
});
