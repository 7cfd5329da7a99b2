import { expect, test } from '@jest/globals';

import { cachedScriptsMax, scriptsPerTurnMs } from '../limits.js';
import { BusyError } from '../resp/errors.js';
import { TurnBudget } from '../turn-budget.js';
import { Scripts } from './scripts.js';

const stoppedClock = { nowMs: () => 0, monotonicMs: () => 0, cpuMs: () => 0 };

test('the cache forgets the script that was used longest ago', async () => {
  const scripts = new Scripts(new TurnBudget({ clock: stoppedClock, nextTurn: setImmediate }), stoppedClock);
  await scripts.load();
  const add = (index: number): Buffer => Buffer.from(scripts.add(Buffer.from(`return ${index}`)).sha);
  const [used, unused] = [add(0), add(1)];

  scripts.find(used);
  for (let index = 2; index <= cachedScriptsMax; index += 1) add(index);

  expect([used, unused].map((sha) => scripts.find(sha) !== undefined)).toEqual([true, false]);
});

test('slow scripts cannot hold the event loop for long by coming together, nor by being compiled', async () => {
  let monotonicMs = 0;
  const scripts = new Scripts(
    new TurnBudget({ clock: { ...stoppedClock, monotonicMs: () => monotonicMs }, nextTurn: setImmediate }),
    stoppedClock,
  );
  await scripts.load();
  const slow = scripts.add(Buffer.from("return redis.call('ping')"));
  const run = () =>
    scripts.run(slow, { keys: [], args: [], seed: 1, call: () => (monotonicMs += 0.6 * scriptsPerTurnMs) });

  // The time of compiling counts too.
  monotonicMs += 0.6 * scriptsPerTurnMs;
  run();
  expect(run).toThrow(BusyError);
  expect(() => scripts.add(Buffer.from('return 1'))).toThrow(BusyError);
  await new Promise(setImmediate);
  expect(run().isAborted).toBe(false);
});

test('scripts cannot fill the memory with their replies in one turn', async () => {
  const scripts = new Scripts(new TurnBudget({ clock: stoppedClock, nextTurn: setImmediate }), stoppedClock);
  await scripts.load();
  const large = scripts.add(Buffer.from('return ARGV'));
  const run = () => scripts.run(large, { keys: [], args: [Buffer.alloc(2 ** 20)], seed: 1, call: () => 1 });

  expect(() => Array.from({ length: 100 }, run)).toThrow(BusyError);
});
