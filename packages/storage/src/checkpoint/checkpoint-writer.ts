import type { Timestamp } from '@kv/hlc';

import { checkpointSliceBytes, checkpointUnsyncedBytesMax } from '../limits.js';
import { encodeBatchHeader, encodeFileHeader } from '../log/frame.js';
import type { FilePlace } from '../log/log-writer.js';
import { createWhole, writePartsFully } from '../log/write-file.js';
import type { LiveCursor } from '../memory/record-memory.js';
import type { Timers, WritableFile } from '../ports.js';
import { checkpointName } from '../recovery/file-names.js';
import { bytesOfParts } from '../system/parts.js';
import { verifyCheckpoint } from './verify-checkpoint.js';

export interface CheckpointTask {
  readonly place: FilePlace;
  readonly timers: Pick<Timers, 'nextTurn'>;
  readonly sequence: number;
  readonly cursor: LiveCursor;
  /** The approximate current numbers of records and promises, and their bytes. */
  readonly keys: number;
  readonly promises: number;
  readonly liveBytes: number;
  readonly ceiling: Timestamp;
  /** Is called before each slice, and throws to abort the checkpoint. */
  readonly beforeSlice: () => void;
  /** Runs after the last record was read and before the checkpoint gets its name. */
  readonly beforeNaming: () => Promise<void>;
}

/**
 * Writes every record to a new checkpoint, in slices that yield to the event loop, and reads it back before
 * it gets its name. Records that change meanwhile may be in it old or new, or not at all: a log has the
 * change either way.
 *
 * @returns the checkpoint's size in bytes
 */
export async function writeCheckpoint(task: CheckpointTask): Promise<number> {
  const { place, sequence, timers } = task;
  const { fileSystem, directory, partitions } = place;
  const { file, result } = await createWhole(
    fileSystem,
    { directory, name: checkpointName(sequence) },
    async (created, temporaryPath) => {
      const { bytes, records } = await writeRecords(created, task);
      await created.sync();
      await verifyCheckpoint(temporaryPath, { fileSystem, timers, partitions, records });
      await task.beforeNaming();
      return bytes;
    },
  );
  // The file is synced and verified, so a failure to close it does not matter.
  await file.close().catch(() => undefined);
  return result;
}

async function writeRecords(
  file: WritableFile,
  task: CheckpointTask,
): Promise<{ readonly bytes: number; readonly records: number }> {
  const { place, sequence, cursor, keys, promises, liveBytes, ceiling, timers } = task;
  const { partitions } = place;
  const into = new Uint8Array(Math.min(checkpointSliceBytes, Math.max(liveBytes, 4096)));
  const header = {
    kind: 'snapshot',
    partitions,
    sequence,
    firstBatch: 1,
    continuesAfter: promises,
    extent: keys,
  } as const;
  let bytes = 0;
  let syncedBytes = 0;
  let total = 0;
  let batch = 0;
  // The file header is written with the first batch.
  let begin: readonly Uint8Array[] = [encodeFileHeader(header)];
  const write = async (parts: readonly Uint8Array[], records: number): Promise<void> => {
    batch += 1;
    const batchHeader = encodeBatchHeader({
      sequence: batch,
      ceiling,
      syncedThrough: 0,
      payloadBytes: bytesOfParts(parts),
      records,
    });
    const all = [...begin, batchHeader, ...parts];
    begin = [];
    await writePartsFully(file, all, bytes);
    bytes += bytesOfParts(all);
    total += records;
    if (bytes - syncedBytes < checkpointUnsyncedBytesMax) return;
    await file.sync();
    syncedBytes = bytes;
  };
  for (let first = true; !cursor.done; first = false) {
    if (!first) {
      await new Promise<void>((resolve) => {
        timers.nextTurn(resolve);
      });
    }
    task.beforeSlice();
    const slice = cursor.next(into);
    if (slice.records > 0) await write([into.subarray(0, slice.bytes)], slice.records);
    for (const view of slice.views) await write([view.bytes], 1);
  }
  await write([], 0);
  return { bytes, records: total };
}
