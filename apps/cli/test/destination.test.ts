/** Single runs of `kv backup`, and restores of their exports. */
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { beforeEach, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { timeMsOf } from '../src/backup/times.js';
import {
  backUp,
  backUpOn,
  changes,
  createFile,
  dayMs,
  daysKept,
  directory,
  filesOf,
  iso,
  list,
  nodes,
  originOf,
  restore,
  source,
  startMs,
  store,
} from './backup-stage.js';
import { runCli } from './fake-io.js';

describe('one run', () => {
  it('stores an export of several files, which restores whole, and whose files are ordinary exports', async () => {
    for (let index = 0; index < 6; index += 1) store(`key${index}`, String(index).repeat(1_000_000));
    expect((await backUp()).stdout).toBe(
      `backs up to ${directory}, and keeps the backups for 7 days\n` +
        `stored the export of ${iso(0)} with 6 keys, and deleted 0 old files\n`,
    );
    const { stdout, entries } = await restore();
    expect([stdout, entries['key5']]).toEqual([
      `state of ${iso(0)}\nimported 6, failed 0, skipped 0\n`,
      '5'.repeat(1_000_000),
    ]);
    const files = await Promise.all((await filesOf('export')).map((name) => readFile(join(directory, name))));
    const joined = await runCli(source, ['import', '--dry-run'], { stdin: Buffer.concat(files) });
    expect([files.length, joined.stdout]).toEqual([2, 'valid 6, expired 0, invalid 0\n']);
  });

  it('keeps what the kept span needs, and files of others; an empty cluster deletes nothing', async () => {
    await writeFile(join(directory, 'notes.txt'), '');
    expect(await backUp()).toMatchObject({ code: 0, stderr: expect.stringContaining('no keys') });
    store('a', '1');
    for (const day of [0, 4, 8, 12, 16]) {
      source.nowMs = startMs + day * dayMs;
      await backUp();
    }
    const moments = (...days: number[]) => ({ exports: days.map((day) => ({ moment: iso(day * dayMs) })) });
    expect(await list()).toMatchObject(moments(4, 8, 12, 16));
    source.nowMs += 90 * dayMs;
    source.entries.clear();
    expect((await backUp()).code).toBe(3);
    expect(await list()).toMatchObject(moments(4, 8, 12, 16));
    store('a', '2');
    await backUp(['--keep', '0s']);
    expect([await list(), await filesOf('notes')]).toMatchObject([moments(106), ['notes.txt']]);
  });

  it('deletes nothing if its export does not read back', async () => {
    store('a', '1');
    await backUp();
    const before = await filesOf('export');
    source.nowMs += dayMs;
    const damaging: typeof createFile = async (path) => {
      const file = await createFile(path);
      return { ...file, commit: () => file.commit().then(() => writeFile(path, 'x')) };
    };
    expect(await backUp(['--keep', '1s'], { createFile: damaging })).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('is damaged'),
    });
    expect(await filesOf('export')).toEqual(before);
  });

  it('refuses the destination of another cluster, and a user who may not read all keys', async () => {
    await backUp();
    source.description = { ...source.description, clusterId: 'c2' };
    store('a', '1');
    expect(await backUp()).toMatchObject({ code: 3, stderr: expect.stringContaining('another cluster') });
    changes.getEntry = () => Promise.reject(new KvError('permission-denied', 'no right'));
    expect((await backUp(['--follow'])).stderr).toContain("needs the permission read on the prefix ''");
    expect(await filesOf('')).toEqual(['cluster-c1', expect.stringMatching(/^keep_/)]);
  });
});

async function makeLikeRelease08(): Promise<void> {
  for (const name of [...(await filesOf('label')), ...(await filesOf('keep'))])
    await rm(join(directory, name));
}

describe('deleting old backups', () => {
  beforeEach(() => store('a', '1'));

  it.each([
    ['30d', 'for 30 days', [1, 11, 21, 31, 41]],
    ['6m', 'for 6 minutes', [21, 31, 41]],
    ['forever', 'forever', [0, 1, 11, 21, 31, 41]],
  ])('goes by an earlier --keep %s', async (keep, words, days) => {
    await backUpOn([0], ['--keep', keep]);
    expect((await backUpOn([1, 11, 21, 31, 41])).stdout).toContain(`keeps the backups ${words}\n`);
    expect(await daysKept()).toEqual(days);
  });

  it('keeps back to the oldest export where no span is recorded, and says what it deletes', async () => {
    await backUpOn([0, 10]);
    await rm(join(directory, (await filesOf('keep'))[0]!));
    expect((await backUpOn([20])).stdout).toContain('for 20 days');
    expect((await backUpOn([30, 40])).stdout).toContain('deleted export-20270115T080000Z-');
    expect(await daysKept()).toEqual([10, 20, 30, 40]);
  });

  it('deletes nothing while the record of the span is damaged', async () => {
    await backUpOn([0, 10, 20]);
    await writeFile(join(directory, (await filesOf('keep'))[0]!), '1\n');
    expect(await backUpOn([30])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('nothing is deleted'),
    });
    expect(await daysKept()).toEqual([0, 10, 20, 30]);
    await backUpOn([40], ['--keep', '7d']);
    expect(await daysKept()).toEqual([20, 30, 40]);
  });

  it.each([
    ["the nodes' clocks are ahead", 0, 2, 90],
    ["the nodes' clocks were behind", -90, 2, 0],
    ["this machine's clock is ahead", 0, 92, -90],
  ])('deletes nothing early if %s', async (_, aheadAtFirst, day, ahead) => {
    nodes.aheadMs = aheadAtFirst * dayMs;
    await backUpOn([0, 1]);
    nodes.aheadMs = ahead * dayMs;
    await backUpOn([day]);
    expect(await daysKept()).toHaveLength(3);
  });

  it.each([
    ['release 0.8 wrote them', originOf('bb'), makeLikeRelease08],
    ['the nodes run release 0.8', undefined, undefined],
    ['release 0.8 has forgotten a replaced disk', originOf('bb', 3), undefined],
  ])('keeps files that may be those of another cluster if %s', async (_, origin, prepare) => {
    await backUpOn([0, 10]);
    await prepare?.();
    nodes.origin = origin;
    expect((await backUpOn([20, 30, 40, 50], ['--keep', '7d'])).stderr).toContain(
      'may be those of an earlier cluster',
    );
    expect(await daysKept()).toEqual(origin === undefined ? [0, 10, 20, 30, 40, 50] : [0, 10, 30, 40, 50]);
  });

  it('goes on deleting after a shared clock was far behind for one run', async () => {
    await backUpOn([0, 1, 2]);
    nodes.leadMs = 303 * dayMs;
    await backUpOn([-300]);
    nodes.leadMs = 0;
    await backUpOn([4, 5, 6, 7, 8, 9, 10]);
    expect(new Set(await daysKept())).toEqual(new Set([1, 2, -300, 4, 5, 6, 7, 8, 9, 10]));
  });

  it("deletes nothing early if the nodes' clocks leap before every run", async () => {
    for (const day of [0, 1, 2, 3]) {
      nodes.aheadMs = 10 * day * dayMs;
      await backUpOn([day]);
    }
    expect(await daysKept()).toHaveLength(4);
  });

  it.each([0.5, 3, 8, 45, 365])(
    'deletes nothing early after a shared clock has leapt %d days ahead',
    async (leap) => {
      const days = [0, 1, 2, ...[2, 3, 4, 5, 6, 7.5].map((day) => day + leap)];
      await backUpOn(days);
      expect(await daysKept()).toEqual(days);
      await backUpOn([9 + leap, 10 + leap]);
      expect(await daysKept()).not.toContain(0);
    },
  );
});

describe('a restore', () => {
  it.each([undefined, makeLikeRelease08])(
    'warns if an earlier state has far more keys (%p)',
    async (prepare) => {
      for (let index = 0; index < 30; index += 1) store(`user:${index}`, '1');
      await backUpOn([0, 1]);
      expect((await list())['exports']![0]).toMatchObject({ keys: 30, bytes: expect.any(Number) });
      source.entries.clear();
      store('heartbeat', '1');
      await backUpOn([2]);
      await prepare?.();
      for (const words of [[], ['--consistent'], ['--prefix', 'user:']])
        expect(await restore(...words)).toMatchObject({
          code: 0,
          stderr: expect.stringContaining(`--at ${iso(dayMs)} with 30 keys`),
        });
      expect((await restore('--at', iso(dayMs))).stderr).toBe('');
      const stderr = expect.stringContaining('takes no wildcard');
      expect(await restore('--prefix', 'user:*')).toMatchObject({ code: 2, stderr });
    },
  );

  it('names the nearest time whose files are intact, and verify names all damage', async () => {
    const verify = () => runCli(source, ['backup', 'verify', directory]);
    expect((await verify()).code).toBe(3);
    store('a', '1');
    await backUpOn([0, 1, 2]);
    expect(await verify()).toMatchObject({ code: 0, stdout: expect.stringContaining('read 4 files') });
    const damaged = (await filesOf('export')).slice(1);
    for (const name of damaged) await writeFile(join(directory, name), 'x');
    expect(await restore()).toMatchObject({
      code: 3,
      stderr: expect.stringContaining(`${iso(0)} before it`),
    });
    const { code, stdout } = await verify();
    expect(code).toBe(3);
    for (const part of [...damaged, `lost       ${iso(dayMs)}`, `restorable ${iso(0)}`])
      expect(stdout).toContain(part);
  });

  it.each([[[0]], [[0, 1]]])(
    'reports a file that cannot be fetched as unreadable, and restores no older state (exports of the days %j)',
    async (days) => {
      store('a', '1');
      await backUpOn(days);
      const file = (await filesOf('export')).at(-1)!;
      await rm(join(directory, file));
      await mkdir(join(directory, file));
      const verify = (...words: string[]) => runCli(source, ['backup', 'verify', directory, ...words]);
      expect(await verify()).toMatchObject({ code: 3, stderr: '' });
      expect(JSON.parse((await verify('--json')).stdout)).toMatchObject({
        unreadable: [{ file }],
        damaged: [],
        lost: [],
      });
      const { code, puts, stderr } = await restore();
      expect([code, puts]).toEqual([3, 0]);
      expect(stderr).toContain(`${file} cannot be read`);
      expect(stderr).not.toContain('has no');
    },
  );

  it('refuses a far smaller newest state that may be of a cluster that was made anew', async () => {
    for (let index = 0; index < 30; index += 1) store(`user:${index}`, '1');
    await backUp();
    await makeLikeRelease08();
    source.entries.clear();
    store('heartbeat', '1');
    await backUpOn([1]);
    expect(await restore()).toMatchObject({ code: 3, stderr: expect.stringContaining(`--at ${iso(0)}`) });
    expect((await restore('--at', iso(dayMs))).entries).toEqual({ heartbeat: '1' });
  });

  it('lists an export that is gone as missing, unless it was the oldest', async () => {
    store('a', '1');
    await backUpOn([0, 1, 2]);
    for (const name of (await filesOf('export')).toSpliced(1, 1)) await rm(join(directory, name));
    expect((await list())['missing']).toEqual([expect.stringMatching(/^export-20270117/)]);
    expect((await restore()).stderr).toContain('the file export-20270117');
  });

  it('takes the state after a correction of the clocks for the newest', async () => {
    nodes.aheadMs = 30 * dayMs;
    store('a', 'old');
    await backUp();
    nodes.aheadMs = 0;
    nodes.leadMs = 30 * dayMs;
    store('a', 'new');
    await backUpOn([1]);
    expect(await restore()).toMatchObject({
      entries: { a: 'new' },
      stdout: expect.stringContaining(iso(dayMs)),
    });
    expect((await restore('--consistent', '--at', iso(31 * dayMs))).entries).toEqual({ a: 'old' });
  });
});

it.each([
  ['10m ago', -600_000],
  ['2 hours ago', -7_200_000],
  ['1970-01-01T01:00+01:00', 0],
  ['1970-01-01 00:00:01.5z', 1_500],
])('--at %j is understood', (text, ms) => expect(timeMsOf(text, 0)).toBe(ms));

it.each([
  [['import', '.', '--dry-run', '--at', 'noon'], 'a time such as'],
  [['import', '.', '--dry-run', '--at', '2027-02-30T00:00Z'], 'a time such as'],
  [['import', 'package.json', '--consistent'], 'need a directory or a bucket'],
  [['backup', '.', '--keep', '7'], 'such as 7d'],
  [['backup', 'gs://bucket'], 'a directory or s3://'],
  [['backup', 'list', 's3://'], 's3://BUCKET'],
  [['backup', '.', '--http-port', '1'], 'needs --follow'],
])('%j is refused', async (words, message) => {
  expect(await runCli(source, words)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});
