/** Damages logs and checkpoints, and recovers them as a starting node does. */
import { equal, ok } from 'node:assert/strict';

import { isKvError } from '@kv/errors';
import {
  countRecords,
  inspectDirectory,
  openEngine,
  readRecord,
  readRecords,
  type StorageEngine,
  systemTimers,
} from '@kv/storage';
import {
  createManualClock,
  createMemoryFileSystem,
  createSeededRandom,
  type MemoryFileSystem,
  type SeededRandom,
} from '@kv/testing';

import { mutate, some, someBytes } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';
import { isCorrupt, nowMs, reseal, someRecord, someRecordOrPromise, someVersion } from './records.js';

const options = {
  directory: '/data',
  partitions: 2,
  snapshotIntervalMs: 0,
  memoryBytesMax: 2 ** 24,
  retainTombstones: true,
  damage: 'rebuild',
} as const;
const timers = systemTimers();
const open = (fileSystem: MemoryFileSystem) =>
  openEngine(options, { fileSystem, timers, clock: createManualClock({ nowMs }) });

/** Verifies and returns every record and promise that the engine would serve. */
function contentOf(engine: StorageEngine): readonly string[] {
  const records = [0, 1].flatMap((partition) => [
    ...engine.scanPartition(partition),
    ...engine.promises.scanPartition(partition),
  ]);
  return records.map(({ record }) => Buffer.from(readRecord(record.bytes).bytes).toString('hex'));
}

/** Writes a checkpoint and a log after it, and returns the files as a kill and as a clean stop leave them. */
async function writeDirectory() {
  const fileSystem = createMemoryFileSystem({ listOperations: false });
  const random = createSeededRandom(1);
  const engine = await open(fileSystem);
  await engine.allowTransactions();
  for (let batch = 0; batch < 6; batch += 1) {
    equal(engine.promises.keep(someBytes(random), someVersion(random)), undefined);
    const last = engine.apply(Buffer.concat(some(random, () => someRecord(random)))).at(-1);
    ok(last?.kind === 'stored');
    await engine.durable(last.position);
    if (batch === 2) await engine.snapshot();
  }
  const written = new Set(contentOf(engine));
  const killed = fileSystem.kill();
  await engine.close();
  return { written, killed, stopped: fileSystem };
}

const { written, killed, stopped } = await writeDirectory();

/** Changes one header or record, and gives it a checksum that fits. */
function forge(intact: Uint8Array, random: SeededRandom): Buffer {
  const bytes = Buffer.from(intact);
  const parts = [bytes.subarray(0, 48)];
  for (let at = 48; at < bytes.length; at += parts.at(-1)!.length) {
    const isBatchHeader = bytes.toString('latin1', at + 4, at + 8) === 'KVBT';
    parts.push(bytes.subarray(at, at + (isBatchHeader ? 40 : readRecord(bytes, at).bytes.length)));
  }
  const part = random.pick(parts);
  mutate(part, random).copy(part);
  reseal(part);
  return bytes;
}

function recovery(name: RegExp): Target {
  const run = async (random: SeededRandom): Promise<boolean> => {
    const base = random.pick([killed, stopped]);
    const fileSystem = base.kill();
    const path = fileSystem.paths().findLast((each) => name.test(each))!;
    const isForged = random.below(2) === 0;
    fileSystem.replace(path, (isForged ? forge : mutate)(fileSystem.contents(path), random));
    const inspection = await inspectDirectory(options.directory, { fileSystem, timers });
    ok(
      [...inspection.entries()].every(({ hasIntent }) => !hasIntent),
      'it shows an intent as a value',
    );
    const engine = await open(fileSystem).catch((error: unknown) => {
      if (isForged && isKvError(error) && error.code !== 'internal') return undefined;
      throw error;
    });
    if (engine === undefined) return false;
    try {
      const content = contentOf(engine);
      const isTrusted = engine.suspectPartitions.size === 0;
      if (isForged) return isTrusted;
      ok(
        content.every((each) => written.has(each)),
        'it serves what nobody wrote',
      );
      // After a kill, damage at the end of the log looks like a write that was never finished.
      if (isTrusted && base === stopped)
        equal(content.length, written.size, 'it lost records, and does not say so');
      return isTrusted;
    } finally {
      await engine.close();
    }
  };
  return { cases: 2_000, run };
}

export const log = recovery(/\/log-\d+\.kv$/);
export const checkpoint = recovery(/\/snapshot-\d+\.kv$/);

/** The engine verifies what members send with code of its own, which has to agree with the reader of records. */
export const intake: Target = {
  cases: 2_000,
  async run(random) {
    const engine = await open(createMemoryFileSystem({ listOperations: false }));
    try {
      if (random.below(4) !== 0) await engine.allowUpdates();
      if (random.below(2) !== 0) await engine.allowTransactions();
      const bytes = Buffer.concat([someRecord(random), reseal(mutate(someRecordOrPromise(random), random))]);
      const results = unlessRefused(
        () => engine.apply(bytes),
        (error) => isKvError(error) && error.code !== 'internal',
      );
      if (results === undefined) equal(contentOf(engine).length, 0, 'it kept a part of what it refused');
      else equal(unlessRefused(() => readRecords(bytes), isCorrupt)?.length, countRecords(bytes));
      equal(engine.promises.size, 0, 'it took a promise for a record');
      return results !== undefined;
    } finally {
      await engine.close();
    }
  },
};
