import { writeSync } from 'node:fs';

import { type Durability, nodeFileSystem, openEngine, systemClock, systemTimers } from '../index.js';

import { countedKey, countedRecord } from './counted-writes.js';
import { ballotOf, partitions } from './engine-ports.js';

/**
 * This process writes until it is killed. After each acknowledgement it prints the number of the newest
 * write, whose key also has a promise.
 */
const [directory = '', durability = 'always', from = '1', writersText = '1'] = process.argv.slice(2);
const writers = Number(writersText);
const acknowledgedPipe = 1;
const checkpointEvery = 3_000;

async function main(): Promise<void> {
  const engine = await openEngine(
    {
      directory,
      partitions,
      durability: durability as Durability,
      durabilityIntervalMs: 5,
      snapshotIntervalMs: 0,
    },
    { fileSystem: nodeFileSystem(), clock: systemClock(), timers: systemTimers(), bootId: 'this boot' },
  );
  await engine.allowUpdates();
  writeSync(acknowledgedPipe, 'open\n');
  for (let write = Number(from); ; write += writers) {
    const records = Array.from({ length: writers }, (_, index) =>
      countedRecord(write + index, { isRenewed: index % 3 === 1 }),
    );
    const last = engine.apply(Buffer.concat(records)).at(-1)!;
    if (last.kind !== 'stored') throw new Error(`not stored: ${JSON.stringify(last)}`);
    const newest = write + writers - 1;
    const refusal = engine.promises.keep(countedKey(newest), ballotOf(newest));
    if (refusal !== undefined) throw new Error(`not promised: ${refusal}`);
    if (Math.floor(write / checkpointEvery) !== Math.floor((write + writers) / checkpointEvery)) {
      engine.snapshot().catch((error: unknown) => fail(error));
    }
    await engine.durable(engine.appended);
    writeSync(acknowledgedPipe, `${newest}\n`);
  }
}

function fail(error: unknown): void {
  process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  process.exit(1);
}

process.on('disconnect', () => process.exit(2));
main().catch(fail);
