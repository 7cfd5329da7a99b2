import type { FileSystem, Timers } from '../ports.js';
import { FileWalk } from '../recovery/file-walk.js';
import { recycledMemory } from '../recovery/scratch-memory.js';
import type { CheckpointPace } from './checkpoint-pace.js';

/** Reads a newly written checkpoint back from the file system, and verifies every checksum. */
export async function verifyCheckpoint(
  path: string,
  {
    fileSystem,
    timers,
    pace,
    partitions,
    records: expected,
  }: {
    readonly fileSystem: FileSystem;
    readonly timers: Pick<Timers, 'nextTurn'>;
    readonly pace: CheckpointPace | undefined;
    readonly partitions: number;
    readonly records: number;
  },
): Promise<void> {
  const walk = new FileWalk({ memory: recycledMemory(), timers });
  const file = await fileSystem.openForRead(path);
  try {
    let records = 0;
    let faults = 0;
    const fileBytes = await file.size();
    const { end, last } = await walk.walk(
      file,
      { fileBytes, partitions },
      {
        header: () => true,
        batch: ({ payloadBytes }) => pace?.advance(payloadBytes),
        record: () => {
          records += 1;
        },
        damage: () => {
          faults += 1;
        },
      },
    );
    if (end.kind !== 'complete' || faults > 0 || last?.records !== 0 || records !== expected) {
      throw new Error('a snapshot did not read back as it was written');
    }
  } finally {
    await walk.finish();
    await file.close().catch(() => undefined);
  }
}
