/** These tests check what a backup records of `kv recover`, and which state `kv import` then restores. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import {
  backUp,
  dayMs,
  directory,
  filesOf,
  iso,
  list,
  nodes,
  source,
  startMs,
  store,
} from './backup-stage.js';
import { FakeStore, runCli } from './fake-io.js';
import { follow } from './follower-stage.js';

function recoverAt(afterMs: number): void {
  source.description = { ...source.description, recoveredAtMs: startMs + afterMs };
}

/** Restores into an empty store that describes itself as the cluster of the backup does, unless the test changes that. */
async function restore(words: string[] = [], described = {}) {
  const target = new FakeStore();
  target.nowMs = source.nowMs;
  target.description = { ...source.description, ...described };
  const result = await runCli(target, ['import', directory, ...words]);
  return { ...result, keys: [...target.entries.keys()].sort() };
}

/** The order is stored in second 2, and the cluster fails after second 3. It is recovered without the order in second 60. */
async function recordLoss({ isWhole = true, resumesAtMs = 61_000 } = {}): Promise<void> {
  const follower = follow();
  await follower.put('customer', 'known');
  await follower.mark(1_000);
  await follower.put('order', 'paid');
  await follower.mark(2_000, 0, { isWhole });
  await follower.mark(3_000, 0, { isWhole });
  await follower.stale();
  recoverAt(60_000);
  await follower.gone('order');
  await follower.mark(resumesAtMs);
  await follower.stop();
}

describe('kv recover', () => {
  async function printed(): Promise<string> {
    const plan = { epoch: 0, lost: [], moves: [], partitionsLost: 0, partitionsInDoubt: 1, loweredFactor: 0 };
    const connect: FakeStore['connect'] = (...given) => ({
      ...source.connect(...given),
      changeMembers: () => Promise.resolve(plan as never),
    });
    const { code, stdout } = await runCli(source, ['recover', '--yes'], { io: { connect } });
    expect(code).toBe(0);
    return stdout;
  }

  it("prints the import with the cluster's time of the recovery", async () => {
    recoverAt(-20_000);
    expect(await printed()).toContain(`kv import DESTINATION --at ${iso(-20_000)} --exact --if-absent\nThat`);
  });

  it('says where to find the time if the nodes keep none, and does not take its own clock', async () => {
    expect(await printed()).toMatch(/--at TIME --exact --if-absent\nTIME is .* kv backup list DESTINATION/);
  });
});

describe('a continuous backup that has outlasted a recovery', () => {
  it('lists the recovery with the last time before the loss', async () => {
    await recordLoss();
    expect((await list())['recoveries']).toEqual([{ at: iso(60_000), lastBeforeLoss: iso(3_000) }]);
    expect((await runCli(source, ['backup', 'list', directory])).stdout).toContain(
      `recovery   ${iso(60_000)}, and the last time before the loss is ${iso(3_000)}`,
    );
  });

  it.each([[[]], [['--if-absent']], [['--exact']], [['--prefix', 'order']]])(
    'is refused without --at, and names the time that has the lost keys: %j',
    async (words) => {
      await recordLoss();
      expect(await restore(words)).toMatchObject({
        code: 3,
        keys: [],
        stderr: expect.stringContaining(`the last time before the loss is --at ${iso(3_000)}`),
      });
    },
  );

  it.each([3_000, 60_000])(
    'has the lost keys at the time of the loss or the recovery: %i ms',
    async (atMs) => {
      await recordLoss({ isWhole: false });
      expect(await restore(['--at', iso(atMs), '--exact', '--if-absent'])).toMatchObject({
        code: 0,
        keys: ['customer', 'order'],
        stdout: expect.stringContaining(`state of ${iso(3_000)}`),
        stderr: '',
      });
    },
  );

  it('goes back to the last whole state before the loss without --exact', async () => {
    await recordLoss({ isWhole: false });
    expect((await restore(['--at', iso(60_000)])).stdout).toContain(`state of ${iso(1_000)}`);
  });

  it('takes no later state for one before the loss, although its node has a slow clock', async () => {
    await recordLoss({ resumesAtMs: 59_600 });
    expect((await restore(['--at', iso(60_000)])).keys).toContain('order');
    expect((await restore()).code).toBe(3);
  });

  it('still refuses any other time of the outage', async () => {
    await recordLoss();
    expect(await restore(['--at', iso(30_000)])).toMatchObject({ code: 3, keys: [] });
  });

  it('fails instead of taking an older state if a file before the loss is missing', async () => {
    await recordLoss();
    await rm(join(directory, (await filesOf('changes'))[0]!));
    expect(await restore(['--at', iso(60_000)])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('is missing'),
    });
  });

  it.each([
    ['with --at', () => restore(['--at', iso(61_000)])],
    ['into another cluster', () => restore([], { clusterId: 'another' })],
    ['into a cluster that was made anew', () => restore([], { recoveredAtMs: undefined })],
    ['in a dry run', () => restore(['--dry-run'])],
  ])('restores the later state with a warning %s', async (_, run) => {
    await recordLoss();
    expect(await run()).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`state of ${iso(61_000)}`),
      stderr: expect.stringMatching(`^warning: .* --at ${iso(3_000)}`),
    });
  });

  it('is restored as usual a day later', async () => {
    await recordLoss();
    source.nowMs = startMs + 60_000 + dayMs;
    expect(await restore()).toMatchObject({ code: 0, keys: ['customer'], stderr: '' });
  });
});

describe('scheduled backups', () => {
  async function backUpAt(afterMs: number, ...keys: string[]): Promise<void> {
    source.nowMs = startMs + afterMs;
    source.entries.clear();
    for (const key of keys) store(key, 'v');
    expect((await backUp()).code).toBe(0);
  }

  it('restore the last export for the time of a recovery that they have not recorded yet', async () => {
    await backUpAt(0, 'customer', 'order');
    recoverAt(3_600_000);
    source.nowMs = startMs + 3_660_000;
    expect(await restore(['--at', iso(3_600_000), '--exact'])).toMatchObject({ keys: ['customer', 'order'] });
    expect(await restore()).toMatchObject({ code: 0, stderr: '' });
  });

  it('name the last time before each loss of the day', async () => {
    await backUpAt(0, 'a', 'b', 'c');
    recoverAt(100_000);
    await backUpAt(200_000, 'a', 'b');
    recoverAt(300_000);
    await backUpAt(400_000, 'a');
    expect(await restore(['--consistent'])).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(`--at ${iso(200_000)}.* earlier loss is --at ${iso(0)}`),
    });
  });

  it("compare the times by the cluster's clock if that has a lead", async () => {
    nodes.leadMs = 600_000;
    await backUpAt(0, 'customer', 'order');
    recoverAt(100_000 + nodes.leadMs);
    await backUpAt(200_000, 'customer');
    expect((await restore()).code).toBe(3);
    expect((await restore(['--at', iso(100_000 + nodes.leadMs)])).keys).toContain('order');
  });

  it('that began after a recovery are restored with a warning, because they have no better state', async () => {
    recoverAt(0);
    await backUpAt(100_000, 'customer');
    expect(await restore()).toMatchObject({
      code: 0,
      keys: ['customer'],
      stderr: expect.stringContaining('no state from before the loss'),
    });
  });

  it('that have recorded no recovery, as those of release 0.16, are restored as usual', async () => {
    await backUpAt(0, 'customer', 'order');
    await backUpAt(200_000, 'customer');
    recoverAt(100_000);
    expect(await restore()).toMatchObject({ code: 0, keys: ['customer'], stderr: '' });
  });
});
