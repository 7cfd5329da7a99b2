import { nextTurn } from '@kv/arguments';
import type { Timestamp } from '@kv/hlc';

import { bytesOfParts } from '../files/parts.js';
import { checkpointName } from '../format/file-names.js';
import { encodeBatchHeader, encodeFileHeader } from '../format/frame.js';
import { createWhole, writePartsFully } from '../format/write-file.js';
import { catchUpSlicesMax, checkpointSliceBytes, checkpointUnsyncedBytesMax } from '../limits.js';
import type { FilePlace } from '../log/log-writer.js';
import type { LiveCursor } from '../memory/record-memory.js';
import type { Timers, WritableFile } from '../ports.js';
import type { CheckpointPace } from './checkpoint-pace.js';
import { verifyCheckpoint } from './verify-checkpoint.js';

export interface CheckpointTask {
  readonly place: FilePlace;
  readonly timers: Pick<Timers, 'nextTurn'>;
  /** A backup has no pace, because no log waits for its end. */
  readonly pace?: CheckpointPace | undefined;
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
  const { place, sequence, timers, pace } = task;
  const { fileSystem, directory, partitions } = place;
  const { file, result } = await createWhole(
    fileSystem,
    { directory, name: checkpointName(sequence) },
    async (created, temporaryPath) => {
      const { bytes, records } = await writeRecords(created, task);
      await created.sync();
      await verifyCheckpoint(temporaryPath, { fileSystem, timers, pace, partitions, records });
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
  const { place, sequence, cursor, keys, promises, ceiling, timers } = task;
  const { partitions } = place;
  const buffers: Uint8Array[] = [];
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
  const write = async (batches: readonly Batch[]): Promise<void> => {
    const all = [...begin];
    for (const { parts, records } of batches) {
      batch += 1;
      total += records;
      const payloadBytes = bytesOfParts(parts);
      all.push(
        encodeBatchHeader({ sequence: batch, ceiling, syncedThrough: 0, payloadBytes, records }),
        ...parts,
      );
    }
    begin = [];
    await writePartsFully(file, all, bytes);
    bytes += bytesOfParts(all);
    if (bytes - syncedBytes < checkpointUnsyncedBytesMax) return;
    await file.sync();
    syncedBytes = bytes;
  };
  for (let first = true; !cursor.done; first = false) {
    if (!first) await nextTurn(timers);
    task.beforeSlice();
    const batches = nextBatches(task, buffers);
    if (batches.length > 0) await write(batches);
  }
  await write([{ parts: [], records: 0 }]);
  return { bytes, records: total };
}

interface Batch {
  readonly parts: readonly Uint8Array[];
  readonly records: number;
}

/**
 * Takes one slice, or several while the checkpoint is behind. A write takes a turn of the event loop, in which a busy log
 * grows by more than a slice.
 *
 * @param buffers the memory of the slices, which the next call uses again
 */
function nextBatches({ cursor, liveBytes, pace }: CheckpointTask, buffers: Uint8Array[]): Batch[] {
  const batches: Batch[] = [];
  const add = (bytes: Uint8Array, records: number): void => {
    batches.push({ parts: [bytes], records });
    pace?.advance(bytes.length);
  };
  for (let index = 0; index < catchUpSlicesMax; index += 1) {
    const into = (buffers[index] ??= new Uint8Array(
      Math.min(checkpointSliceBytes, Math.max(liveBytes, 4096)),
    ));
    const slice = cursor.next(into);
    if (slice.records > 0) add(into.subarray(0, slice.bytes), slice.records);
    for (const view of slice.views) add(view.bytes, 1);
    if (cursor.done || pace?.isBehind !== true) break;
  }
  return batches;
}
