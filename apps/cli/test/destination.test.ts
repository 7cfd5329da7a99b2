/** `kv backup` and `kv import` on a real directory, with a cluster whose watches say what the test tells them to. */
import { mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Version } from '@kv/client';
import { KvError } from '@kv/errors';

import { timestampOf } from '../../../packages/hlc/src/index.js';
import { timeMsOf } from '../src/backup/times.js';
import { type CliClient, systemIo } from '../src/index.js';
import { FakeStore, runCli } from './fake-io.js';

const dayMs = 86_400_000;
const version = { timestamp: 1, node: 1 } as Version;
const { createFile } = systemIo(new AbortController().signal);
let directory: string;
let source: FakeStore;
let startMs: number;
let changes: Partial<CliClient>;
/** `aheadMs` is how far the nodes' wall clocks are ahead of the clock of the command. */
let nodes: { aheadMs: number; leadMs: number; origin: object | undefined };

const originOf = (id: string, incarnation = 1) => ({ directories: [{ member: 1, incarnation, id }] });

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kv-destination-'));
  source = new FakeStore();
  startMs = source.nowMs;
  changes = {};
  nodes = { aheadMs: 0, leadMs: 0, origin: originOf('aa') };
});
afterEach(() => rm(directory, { recursive: true }));

const iso = (afterMs: number): string => new Date(startMs + afterMs).toISOString();
const filesOf = async (kind: string) =>
  (await readdir(directory)).filter((name) => name.startsWith(kind)).sort();
const clusterMs = () => source.nowMs + nodes.aheadMs + nodes.leadMs;
const store = (key: string, value: string) =>
  source.entries.set(key, {
    value: Buffer.from(value),
    version: { ...version, timestamp: timestampOf(clusterMs()) },
    expiresAtMs: undefined,
  });

function backUp(words: string[] = [], io = {}) {
  const connect: FakeStore['connect'] = (...given) => {
    const client = source.connect(...given);
    async function* exportNow() {
      for await (const page of client.export!({})) yield { ...page, momentMs: clusterMs() };
    }
    const answer = () => ({
      ...source.description,
      ...nodes,
      serving: true,
      uptimeMs: 0,
      serverTimeMs: clusterMs(),
    });
    const ask = () => Promise.resolve(answer() as never);
    return { ...client, export: exportNow, status: ask, vitals: ask, ...changes };
  };
  return runCli(source, ['backup', directory, ...words], { io: { createFile, connect, ...io } });
}

async function restore(...words: string[]) {
  const target = new FakeStore();
  const result = await runCli(target, ['import', directory, ...words]);
  const entries = Object.fromEntries([...target.entries].map(([key, { value }]) => [key, String(value)]));
  return { ...result, entries, puts: target.puts.length };
}

const list = async () =>
  JSON.parse((await runCli(source, ['backup', 'list', directory, '--json'])).stdout) as Record<
    string,
    object[]
  >;

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(1);
}

/** Starts a follower. Each step resolves once the newest watch has handled it. */
function follow(io = {}) {
  const watches: { events: object[]; isOver: boolean }[] = [];
  changes.watch = async function* ({ signal }: { signal: AbortSignal }) {
    const watch = { events: [] as object[], isOver: false };
    watches.push(watch);
    signal.addEventListener('abort', () => (watch.isOver = true));
    for (; ; watch.events.shift()) {
      await until(() => watch.events.length > 0 || signal.aborted);
      signal.throwIfAborted();
      yield watch.events[0];
    }
  } as never;
  const end = new AbortController();
  const result = backUp(['--follow'], {
    signal: end.signal,
    sleep: (_: number, signal: AbortSignal) => sleep(1, 0, { signal }),
    ...io,
  });
  let hasEnded = false;
  void result.then(() => (hasEnded = true));
  const send = async (event: object): Promise<void> => {
    await until(() => watches.length > 0);
    const watch = watches.at(-1)!;
    watch.events.push(event);
    await until(() => watch.events.length === 0 || hasEnded);
  };
  return {
    ...{ watches, result },
    put: (key: string, value: string) =>
      send({ type: 'put', key: Buffer.from(key), value: Buffer.from(value), version }),
    gone: (key: string) => send({ type: 'gone', key: Buffer.from(key) }),
    stale: () => send({ type: 'stale', error: new KvError('unavailable', 'a gap') }),
    mark: (afterMs: number, lateMs = 0) => {
      source.nowMs = startMs + afterMs + lateMs;
      return send({ type: 'synced', atMs: clusterMs() - lateMs });
    },
    stop: () => {
      end.abort();
      return result;
    },
  };
}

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
    for (const day of [0, 1, 4, 9]) {
      source.nowMs = startMs + day * dayMs;
      await backUp();
    }
    const moments = (...days: number[]) => ({ exports: days.map((day) => ({ moment: iso(day * dayMs) })) });
    expect(await list()).toMatchObject(moments(1, 4, 9));
    source.nowMs += 90 * dayMs;
    source.entries.clear();
    expect((await backUp()).code).toBe(3);
    expect(await list()).toMatchObject(moments(1, 4, 9));
    store('a', '2');
    await backUp(['--keep', '0s']);
    expect([await list(), await filesOf('notes')]).toMatchObject([moments(99), ['notes.txt']]);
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
    expect((await backUp(['--follow'])).stderr).toContain("needs the right read on the prefix ''");
    expect(await filesOf('')).toEqual(['cluster-c1', expect.stringMatching(/^keep_/)]);
  });
});

/** Makes one backup on each of these days, and returns the result of the last. */
async function backUpOn(days: number[], words: string[] = []) {
  let result;
  for (const day of days) {
    source.nowMs = startMs + day * dayMs;
    result = await backUp(words);
  }
  return result!;
}

async function daysKept(): Promise<number[]> {
  const exports = (await list())['exports'] as { moment: string }[];
  return exports.map(({ moment }) => (Date.parse(moment) - startMs) / dayMs);
}

async function makeLikeRelease08(): Promise<void> {
  for (const name of [...(await filesOf('label')), ...(await filesOf('keep'))])
    await rm(join(directory, name));
}

describe('deleting old backups', () => {
  beforeEach(() => void store('a', '1'));

  it.each([
    ['30d', 'for 30 days', [1, 2, 31]],
    ['6m', 'for 6 minutes', [2, 31]],
    ['forever', 'forever', [0, 1, 2, 31]],
  ])('goes by an earlier --keep %s', async (keep, words, days) => {
    await backUpOn([0], ['--keep', keep]);
    expect((await backUpOn([1, 2, 31])).stdout).toContain(`keeps the backups ${words}\n`);
    expect(await daysKept()).toEqual(days);
  });

  it('keeps back to the oldest export where no span is recorded, and says what it deletes', async () => {
    await backUpOn([0, 1, 2]);
    await makeLikeRelease08();
    expect((await backUpOn([20])).stdout).toContain('for 20 days');
    expect((await backUpOn([21])).stdout).toContain('deleted export-20270115T080000Z-');
    expect(await daysKept()).toEqual([1, 2, 20, 21]);
  });

  it('deletes nothing while the record of the span is damaged', async () => {
    await backUpOn([0, 1]);
    await writeFile(join(directory, (await filesOf('keep'))[0]!), '1\n');
    expect(await backUpOn([20])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('nothing is deleted'),
    });
    expect(await daysKept()).toEqual([0, 1, 20]);
    await backUpOn([21], ['--keep', '7d']);
    expect(await daysKept()).toEqual([1, 20, 21]);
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
  ])('keeps files that are older than all values if %s', async (_, origin, prepare) => {
    await backUpOn([0, 1]);
    await prepare?.();
    source.nowMs += 1_000;
    nodes.origin = origin;
    store('a', 'restored');
    expect((await backUpOn([2, 3, 20], ['--keep', '7d'])).stderr).toContain(
      'may be those of an earlier cluster',
    );
    expect(await daysKept()).toEqual([0, 1, 3, 20]);
  });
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

  it('takes the state after a correction of the clocks for the newest', async () => {
    nodes.aheadMs = 30 * dayMs;
    store('a', 'old');
    await backUp();
    nodes = { ...nodes, aheadMs: 0, leadMs: 30 * dayMs };
    store('a', 'new');
    await backUpOn([1]);
    expect(await restore()).toMatchObject({
      entries: { a: 'new' },
      stdout: expect.stringContaining(iso(dayMs)),
    });
  });
});

describe('a follower', () => {
  /** The key `a` counts the seconds up to 24, and `b` exists from 3 to 5. Marks are missing from 25 to 29, and those of 30 and 31 come late. */
  async function followForAWhile(): Promise<void> {
    store('a', 'exported');
    const follower = follow();
    for (let second = 0; second < 25; second += 1) {
      await follower.put('a', String(second));
      if (second === 3) await follower.put('b', 'brief');
      if (second === 6) await follower.gone('b');
      await follower.mark(second * 1_000);
      await until(async () => (await filesOf('export')).some((name) => name.endsWith('.gz')));
    }
    await follower.stale();
    for (const second of [30, 31]) await follower.mark(second * 1_000, 4_000);
    await follower.put('a', 'last');
    await follower.mark(36_000);
    await follower.put('a', 'after the last mark');
    expect((await follower.stop()).code).toBe(0);
  }

  it('lets each time be restored with one write for each key, and names the ends of a gap', async () => {
    await followForAWhile();
    expect(await restore('--at', iso(4_700))).toMatchObject({
      entries: { a: '4', b: 'brief' },
      puts: 2,
      stdout: expect.stringContaining(`state of ${iso(4_000)}`),
    });
    expect((await restore('--at', iso(6_000))).entries).toEqual({ a: '6' });
    expect((await restore('--at', iso(26_500))).entries).toEqual({ a: '24' });
    expect((await restore()).entries).toEqual({ a: 'last' });
    expect((await restore('--at', iso(20_000), '--consistent')).entries).toEqual({ a: 'exported' });
    expect((await restore('--at', iso(5_000), '--prefix', 'b')).entries).toEqual({ b: 'brief' });
    expect(await restore('--at', iso(5_000), '--dry-run', '--json')).toMatchObject({
      puts: 0,
      stdout: `{"time":"${iso(5_000)}","valid":2,"expired":0,"locks":0}\n`,
    });
    expect((await list())['gaps']).toEqual([{ from: iso(24_000), to: iso(36_000) }]);
    expect(await restore('--at', iso(31_000))).toMatchObject({
      code: 3,
      stderr: expect.stringContaining(`${iso(24_000)} before it, and ${iso(36_000)} after it`),
    });
  });

  it.each([
    [
      'damaged',
      (path: string) => readFile(path).then((bytes) => writeFile(path, bytes.fill(0, 4, 5).fill(1, 5, 6))),
    ],
    ['damaged', (path: string) => rename(path, path.replace('000-', '001-'))],
    ['missing', (path: string) => rm(path)],
  ])('names a file that is %s, and writes nothing that needs it', async (problem, spoil) => {
    await followForAWhile();
    const name = (await filesOf('changes'))[2]!;
    await spoil(join(directory, name));
    for (const words of [[], ['--at', iso(15_000)], ['--at', iso(24_000)], ['--dry-run']])
      expect(await restore(...words)).toMatchObject({
        code: 3,
        puts: 0,
        stderr: expect.stringMatching(`changes-\\S+_000002_\\S+ is ${problem}`),
      });
    expect((await restore('--at', iso(9_000))).entries).toEqual({ a: '9' });
  });

  it('has the newest state refused if the cluster has lost its keys, also after a restart', async () => {
    const first = follow();
    await first.put('a', '1');
    await first.put('b', '1');
    for (const afterMs of [0, 1_000]) await first.mark(afterMs);
    await first.gone('b');
    await first.mark(1_500);
    await first.gone('a');
    await first.mark(2_000);
    await first.stop();
    const second = follow();
    await second.mark(60_000);
    await second.stop();
    expect(await restore()).toMatchObject({
      code: 3,
      stderr: expect.stringContaining(`--at ${iso(1_000)} with 2 keys`),
    });
  });

  it.each([
    ['after a day', dayMs, 0],
    ['once the changes have outgrown the base', 61_000, 5],
  ])(
    'begins a new base and export %s, and follows on until that base is stored',
    async (_, afterMs, megabytes) => {
      store('a', '1');
      const follower = follow();
      await follower.mark(0);
      await until(async () => (await list())['exports']!.length === 1);
      for (let count = 0; count < megabytes; count += 1) await follower.put('a', 'x'.repeat(1_000_000));
      source.nowMs = startMs + afterMs;
      await until(() => follower.watches.length === 2);
      await follower.put('a', 'new');
      expect(follower.watches[0]!.isOver).toBe(false);
      await follower.mark(afterMs);
      await until(async () => follower.watches[0]!.isOver && (await list())['exports']!.length === 2);
      await follower.stop();
    },
  );

  it('stops reading while too much waits for the destination, and then stores all of it', async () => {
    let isDown = false;
    const follower = follow({
      createFile: (path: string) => (isDown ? Promise.reject(new Error('it is down')) : createFile(path)),
    });
    await follower.mark(0);
    await until(async () => (await list())['spans']!.length === 1);
    isDown = true;
    const value = Buffer.alloc(1_000_000, 'x');
    const { events } = follower.watches[0]!;
    for (let index = 0; index < 80; index += 1)
      events.push({ type: 'put', key: Buffer.from(String(index % 7)), value, version });
    await until(() => events.length <= 11);
    await sleep(50);
    expect(events).toHaveLength(11);
    isDown = false;
    await follower.mark(1_000);
    expect((await follower.stop()).stderr).toContain('the changes wait for the destination: it is down');
    expect((await restore('--dry-run')).stdout).toBe(`state of ${iso(1_000)}\nvalid 7, expired 0, locks 0\n`);
  }, 30_000);

  it('ends without storing anything of another cluster that answers after a gap', async () => {
    const follower = follow();
    await follower.put('a', 'own');
    await follower.mark(0);
    await follower.stale();
    source.description = { ...source.description, clusterId: 'c2' };
    await follower.put('a', 'foreign');
    await follower.mark(1_000);
    expect(await follower.result).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('another cluster'),
    });
    expect((await restore()).entries).toEqual({ a: 'own' });
  });

  it('begins a new base if its files have gone', async () => {
    const follower = follow();
    await follower.mark(0);
    await until(async () => (await list())['spans']!.length === 1);
    await rm(join(directory, (await filesOf('changes'))[0]!));
    await until(() => {
      source.nowMs += 60_000;
      return follower.watches.length === 2;
    });
    expect((await follower.stop()).stderr).toContain('has lost files');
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
