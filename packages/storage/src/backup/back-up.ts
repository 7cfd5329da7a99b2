import { KvError } from '@kv/errors';

import { writeCheckpoint } from '../checkpoint/checkpoint-writer.js';
import { naming } from '../files/file-errors.js';
import { ownDirectory } from '../files/own-directory.js';
import { joinPath, logName, checkpointName } from '../format/file-names.js';
import type { FormatLevel } from '../format/format-level.js';
import { createManifestFile, firstManifest } from '../format/manifest.js';
import { type FilePlace, LogWriter } from '../log/log-writer.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { RecordMemory } from '../memory/record-memory.js';
import type { FileSystem, Timers } from '../ports.js';
import { marksOf, type SuspectMarks } from '../recovery/suspect-marks.js';

export interface BackupTask {
  readonly fileSystem: FileSystem;
  readonly timers: Pick<Timers, 'nextTurn'>;
  /** The directory is created if it is absent, and must be empty. */
  readonly directory: string;
  readonly memory: RecordMemory;
  readonly log: WriteAheadLog;
  readonly suspects: Pick<SuspectMarks, 'partitions' | 'damaged' | 'incarnation'>;
  readonly level: Pick<FormatLevel, 'features'>;
  readonly retainTombstones: boolean;
  /** Is called before each slice, and throws to abort the backup. */
  readonly beforeSlice: () => void;
}

/** The sequence number of the backup's only checkpoint and only log. */
const sequence = 1;

/**
 * Writes a directory that holds the state of the memory at the end of the backup. It has a checkpoint, taken
 * in slices while writes continue, and a log of everything appended meanwhile, which completes batches that
 * the checkpoint has only in part. The manifest comes last, because the directory does not open without it.
 *
 * @throws KvError `invalid-argument` if the directory is not empty or not writable; `disk-full`; `closed`
 */
export async function backUp(task: BackupTask): Promise<void> {
  const { directory } = task;
  const own = ownDirectory(task.fileSystem, directory);
  try {
    await naming(`cannot back up to ${directory}`, () =>
      fillDirectory({ ...task, fileSystem: own.fileSystem }),
    );
  } finally {
    own.release();
  }
}

async function fillDirectory(task: BackupTask): Promise<void> {
  const { fileSystem, directory, memory } = task;
  await fileSystem.makeDirectory(directory);
  const [present] = await fileSystem.list(directory);
  if (present !== undefined) {
    throw new KvError(
      'invalid-argument',
      `cannot back up to ${directory}: it is not empty, it has ${present}`,
    );
  }
  const place = { fileSystem, directory, partitions: memory.partitions };
  try {
    const lastBatch = await writeFiles(task, place);
    await writeManifest(task, { place, lastBatch });
  } catch (error) {
    // Clean up, so that the next attempt finds the directory empty. Only the first error is reported.
    for (const name of [checkpointName(sequence), logName(sequence)]) {
      await fileSystem.remove(joinPath(directory, name)).catch(() => undefined);
    }
    throw error;
  }
}

/** @returns the last batch of the log */
async function writeFiles(task: BackupTask, place: FilePlace): Promise<number> {
  const { timers, memory, log, beforeSlice } = task;
  const { ceiling } = log;
  const start = { sequence, firstBatch: 1, continuesAfter: 0, batches: [], ceiling };
  const writer = await LogWriter.create(place, start);
  let written = Promise.resolve();
  const untap = log.tap((batch) => {
    // Copy the batch, because it is written later, when its memory may already hold other records.
    const copy = { ...batch, ranges: [Buffer.concat(batch.ranges)] };
    written = written.then(() => writer.write(copy, ceiling));
    // A failure is reported when `written` is awaited at the end.
    written.catch(() => undefined);
  });
  try {
    await writeCheckpoint({
      place,
      timers,
      sequence,
      ceiling,
      beforeSlice,
      cursor: memory.liveRecords(),
      keys: memory.entries,
      promises: memory.promises.size,
      liveBytes: memory.liveBytes,
      beforeNaming: async () => {
        beforeSlice();
        // Flush the records that were appended during the checkpoint and that the log has not taken yet.
        await log.drain();
        untap();
        await written;
        await writer.sync();
      },
    });
    return writer.nextBatch - 1;
  } finally {
    untap();
    await written.catch(() => undefined);
    await writer.close().catch(() => undefined);
  }
}

async function writeManifest(
  task: BackupTask,
  {
    place: { fileSystem, directory, partitions },
    lastBatch,
  }: { readonly place: FilePlace; readonly lastBatch: number },
): Promise<void> {
  const { memory, log, suspects, level, retainTombstones } = task;
  const manifest = createManifestFile(fileSystem, directory, firstManifest({ partitions, retainTombstones }));
  await manifest.update({
    snapshot: sequence,
    logFirst: sequence,
    logLast: sequence,
    closed: { log: sequence, lastBatch },
    ceiling: log.ceiling,
    newestTimestamp: memory.newestTimestamp,
    incarnation: suspects.incarnation,
    ...marksOf({ suspect: suspects.partitions, damaged: suspects.damaged }),
    ...level.features,
  });
}
