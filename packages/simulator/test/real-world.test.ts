import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { describe, expect, it } from '@jest/globals';

import { World } from '../src/world/world.js';

const execute = promisify(execFile);

/** Each of these calls would make two runs of one seed differ. */
const leaks: readonly (readonly [string, () => unknown])[] = [
  ['Date.now', () => Date.now()],
  ['new Date', () => new Date()],
  ['performance.now', () => performance.now()],
  ['hrtime.bigint', () => process.hrtime.bigint()],
  ['setTimeout', () => setTimeout(() => undefined, 0)],
  ['setImmediate', () => setImmediate(() => undefined)],
  ['queueMicrotask', () => queueMicrotask(() => undefined)],
  ['Math.random', () => Math.random()],
  ['randomUUID', () => crypto.randomUUID()],
];

describe('the real world', () => {
  it.each(leaks)('is out of bounds in a simulation: %s', async (_, touch) => {
    const world = new World();
    await world.run(async () => {
      try {
        touch();
      } catch {
        // The trap is reported even if the code swallows the exception.
      }
      return Promise.resolve();
    });
    expect(world.defects).toMatchObject([
      { kind: 'trap', message: expect.stringContaining('real-world.test.ts') },
    ]);
    expect(touch).not.toThrow();
  });

  it.each(leaks)('stays open to other code of the process, such as a test runner: %s', async (_, touch) => {
    let touches = 0;
    const timer = setInterval(() => {
      touches += 1;
      touch();
    }, 1);
    const world = new World();
    try {
      await world.run(async () => {
        while (touches < 3) await world.sleep(0.001);
      });
    } finally {
      clearInterval(timer);
    }
    expect(world.defects).toEqual([]);
  });

  it('does not let an exception go unseen', async () => {
    const world = new World();
    await world.run(async () => {
      world.after(1, { label: 0 }, () => {
        throw new Error('thrown');
      });
      await world.sleep(10);
    });
    expect(world.defects.map(({ kind }) => kind)).toEqual(['exception']);
  });

  it('does not let a rejection that nobody handles go unseen', async () => {
    // This runs in a separate process, because Jest intercepts unhandled rejections.
    const program = `
      import { simulate } from '@kv/simulator';
      await simulate({ seed: 1, scenario: async ({ sleep }) => { void Promise.reject(new Error('mine')); await sleep(1); } })
        .catch((error) => { console.log(error.message); });
    `;
    const { stdout } = await execute(process.execPath, ['--input-type=module', '-e', program], {
      cwd: join(import.meta.dirname, '..'),
    });
    expect(stdout).toMatch(/^unhandled-rejection at .* mine/);
  }, 60_000);

  it('says so when nothing is left to wait for', async () => {
    const world = new World();
    await expect(world.run(() => new Promise(() => undefined))).rejects.toThrow(/nothing is left/);
  });
});
