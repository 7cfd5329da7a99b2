import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { open } from '@kv/storage';

import type { CliIo } from '../src/index.js';
import { FakeStore, runCli } from './fake-io.js';

/** This is the form in which every release has stored its locks. */
const lockValue = (digit: string): string => `"lock:${digit.repeat(32)}"`;
const expiresAtMs = new FakeStore().nowMs + 60_000;
const lines = (...records: object[]): string => records.map((each) => `${JSON.stringify(each)}\n`).join('');
const valuesOf = ({ entries }: FakeStore) =>
  Object.fromEntries([...entries].map(([key, { value }]) => [key, Buffer.from(value).toString()]));

async function storeWithLock(): Promise<FakeStore> {
  const store = new FakeStore();
  await runCli(store, ['put', 'held', lockValue('a'), '--ttl-ms', '10000']);
  return store;
}

describe('kv import', () => {
  it('skips and counts locks, and stores values that only resemble one', async () => {
    const store = await storeWithLock();
    const stdin = lines(
      { key: 'released', value: lockValue('b'), expiresAtMs },
      { key: 'held', value: lockValue('c'), expiresAtMs },
      { key: 'lasting', value: lockValue('d') },
      { key: 'text', value: lockValue('z'), expiresAtMs },
    );
    expect(await runCli(store, ['import'], { stdin })).toMatchObject({
      code: 0,
      stdout: 'imported 2, failed 0, invalid 0, skipped 2\n',
    });
    expect(valuesOf(store)).toEqual({ held: lockValue('a'), lasting: lockValue('d'), text: lockValue('z') });
    const dry = await runCli(store, ['import', '--dry-run'], { stdin });
    expect(dry.stdout).toBe('valid 2, expired 0, invalid 0, locks 2\n');
  });

  it.each([
    ['a value', { value: 'plain' }],
    ['a delete', { tombstone: true }],
    ['an expired lock of a history', { value: lockValue('b'), expiresAtMs: expiresAtMs - 90_000, batch: 1 }],
  ])('leaves a lock to its holder when the backup has %s for its key', async (_, fields) => {
    const store = await storeWithLock();
    expect(await runCli(store, ['import'], { stdin: lines({ key: 'held', ...fields }) })).toMatchObject({
      code: 0,
      stdout: 'imported 0, failed 0, invalid 0, skipped 1\n',
      stderr: 'line 1: skipped: its key is a lock that somebody holds\n',
    });
    expect(valuesOf(store)).toEqual({ held: lockValue('a') });
  });

  it('works for a user who may write but not read', async () => {
    const store = new FakeStore();
    const connect: CliIo['connect'] = (...given) => ({
      ...store.connect(...given),
      getEntry: () => Promise.reject(new KvError('permission-denied', 'no right to read')),
    });
    await runCli(store, ['import'], { stdin: lines({ key: 'k', value: 'v' }), io: { connect } });
    expect(valuesOf(store)).toEqual({ k: 'v' });
  });
});

it('kv recover --from neither copies a lock nor overwrites one', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kv-cli-'));
  try {
    const saved = await open(directory);
    await saved.put('released', lockValue('b'), { ttlMs: 3_600_000 });
    await saved.put('held', 'newer than the lock');
    await saved.put('data', 'v');
    await saved.close();
    const store = await storeWithLock();
    const io = { nowMs: () => Date.now() };
    const { stdout } = await runCli(store, ['recover', '--from', directory, '--yes'], { io });
    expect([stdout, valuesOf(store)]).toEqual(['saved 1, skipped 2\n', { held: lockValue('a'), data: 'v' }]);
  } finally {
    await rm(directory, { recursive: true });
  }
});
