/** Reads in parts with `mayChange`, from a store whose holds have no effect, as if each had run out. */
import { expect, test } from '@jest/globals';
import { atomicReadKeysMax } from '@kv/arguments';
import { type PackedEntry, unpackKeys } from '@kv/proto';

import type { Attempts } from '../../operations/attempts.js';
import { AtomicRead } from '../../operations/kinds/atomic-read.js';
import { readAtomically } from './read-in-parts.js';

const keyCount = 3 * atomicReadKeysMax;
const conflict = { code: 'timeout', reason: 'transaction-conflict' };

function stored(timestamp: number, value: number, expiresAtMs: number): PackedEntry {
  const bytes = Buffer.from(String(value));
  return { value: bytes, valueBytes: bytes.length, version: { timestamp, node: 1 }, expiresAtMs };
}

function absent(timestamp: number, node: number): PackedEntry {
  return { value: undefined, valueBytes: undefined, version: { timestamp, node }, expiresAtMs: 0 };
}

/** Returns the values of all keys. Each part is read 10 ms after the one before. */
async function read(entryAt: (key: number, nowMs: number) => PackedEntry): Promise<string[]> {
  let nowMs = 0;
  const run = (operation: unknown): Promise<PackedEntry[] | undefined> => {
    if (!(operation instanceof AtomicRead)) return Promise.resolve(undefined);
    nowMs += 10;
    const keys = unpackKeys(operation.atomicRead.keys, atomicReadKeysMax);
    return Promise.resolve(keys.map(({ key }) => entryAt(Number(Buffer.from(key).toString()), nowMs)));
  };
  const ports = { clock: { monotonicMs: () => nowMs }, nextUpdateId: () => Buffer.alloc(16) };
  const keys = Array.from({ length: keyCount }, (_, key) => ({
    key: Buffer.from(String(key)),
    omitsValue: false,
  }));
  const entries = await readAtomically({ run, ports } as unknown as Attempts, keys, {
    bounds: { timeoutMs: 300, signal: undefined },
    mayChange: ({ expiresAtMs }) => expiresAtMs !== 0,
  });
  return entries.map(({ value }) => String(value));
}

test.each<[string, (nowMs: number) => PackedEntry]>([
  ['get a new value and a new expiry', (nowMs) => stored(nowMs, nowMs, nowMs + 60_000)],
  ['come and go between the reads', (nowMs) => absent(nowMs, 1)],
])('fails rather than tears too many keys that always %s together', async (_, entryAt) => {
  await expect(read((_key, nowMs) => entryAt(nowMs))).rejects.toMatchObject(conflict);
});

test.each<[string, (nowMs: number) => PackedEntry]>([
  ['are counted up', (nowMs) => stored(nowMs, nowMs, 60_000)],
  ['are touched', (nowMs) => stored(nowMs, 0, nowMs + 60_000)],
  ['are absent while the purge floor moves', (nowMs) => absent(nowMs, 0)],
])('ends although all keys %s', async (_, entryAt) => {
  expect(await read((_key, nowMs) => entryAt(nowMs))).toHaveLength(keyCount);
});

test('ends while ever new sessions are saved, and shows a busy pair at one instant', async () => {
  const values = await read((key, nowMs) => {
    const isOfPair = key === 0 || key === keyCount - 1;
    const savedAtMs = isOfPair ? nowMs : key % 1_000 < nowMs ? 1 : 0;
    return stored(savedAtMs, savedAtMs, savedAtMs + 60_000);
  });

  expect(values[0]).toBe(values.at(-1));
});
