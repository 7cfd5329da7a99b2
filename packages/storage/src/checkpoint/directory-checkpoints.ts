import { KvError } from '@kv/errors';

import { DirectoryLostError } from '../files/directory-lost.js';
import { isDiskFull, isSystemError } from '../files/file-errors.js';
import { checkpointName } from '../format/file-names.js';
import { inChain, type ManifestFile } from '../format/manifest.js';
import type { FilePlace } from '../log/log-writer.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { RecordMemory } from '../memory/record-memory.js';
import type { Clock, Timers } from '../ports.js';
import { releaseOldFiles } from '../recovery/old-files.js';
import { BackgroundTurns } from './background-turns.js';
import { CheckpointPace } from './checkpoint-pace.js';
import { type CheckpointTask, writeCheckpoint } from './checkpoint-writer.js';
import type { Checkpoints } from './checkpoints.js';

export interface DirectoryCheckpointsParts {
  readonly place: FilePlace;
  readonly placeWithoutReserve: FilePlace;
  /** Runs before each checkpoint, and rejects to prevent it. */
  readonly beforeEach: () => Promise<void>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly memory: RecordMemory;
  readonly log: WriteAheadLog;
  readonly manifest: ManifestFile;
  /** The size of the current checkpoint. */
  readonly bytes: number;
}

/**
 * The order of things is what makes a checkpoint safe:
 *
 * 1. The log's file ends; everything applied before is in memory, everything after goes into the next file or a later one.
 * 2. All records are written to a temporary file, synced, and read back.
 * 3. The log is synced: the checkpoint may hold records (or half of an atomic batch) that were applied while it was
 *    written, and after a crash the log must have them, too.
 * 4. The file gets its name. Then the manifest switches to it. Until here the old chain counts, and is complete.
 * 5. The old chain goes.
 */
export function createDirectoryCheckpoints(parts: DirectoryCheckpointsParts): Checkpoints {
  return new DirectoryCheckpoints(parts);
}

class DirectoryCheckpoints implements Checkpoints {
  readonly #parts: DirectoryCheckpointsParts;
  #bytes: number;
  #bytesWritten = 0;
  #lastAtMs = 0;
  #coveredUpTo = 0;
  #running: Promise<void> | undefined;
  #turns: BackgroundTurns | undefined;
  #stopped = false;

  constructor(parts: DirectoryCheckpointsParts) {
    this.#parts = parts;
    this.#bytes = parts.bytes;
  }

  get running(): boolean {
    return this.#running !== undefined;
  }

  get covered(): boolean {
    return this.#parts.memory.appended === this.#coveredUpTo;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get bytesWritten(): number {
    return this.#bytesWritten;
  }

  get lastAtMs(): number {
    return this.#lastAtMs;
  }

  take({ inBackground = false } = {}): Promise<void> {
    const running = this.#running ?? this.#begin({ isRewrite: false });
    if (!inBackground) this.#turns?.hurry();
    return running;
  }

  rewrite(): Promise<void> {
    return this.#running ?? this.#begin({ isRewrite: true });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#turns?.hurry();
    await this.#running?.catch(() => undefined);
  }

  #begin({ isRewrite }: Pick<Replacement, 'isRewrite'>): Promise<void> {
    const pace = new CheckpointPace(this.#parts.memory);
    this.#turns = new BackgroundTurns(this.#parts, pace);
    this.#running = this.#takeOne({ timers: this.#turns, pace, isRewrite }).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #takeOne(replacement: Omit<Replacement, 'beforeSlice'>): Promise<void> {
    const { memory, clock } = this.#parts;
    const { appended } = memory;
    const beforeSlice = (): void => {
      if (this.#stopped) throw new KvError('closed', 'the store was closed: the snapshot is given up');
    };
    this.#bytes = await replaceChain(this.#parts, { ...replacement, beforeSlice });
    this.#bytesWritten += this.#bytes;
    this.#lastAtMs = clock.nowMs();
    this.#coveredUpTo = appended;
  }
}

interface Replacement extends Pick<CheckpointTask, 'timers' | 'pace' | 'beforeSlice'> {
  readonly isRewrite: boolean;
}

/** @returns the new checkpoint's size in bytes */
async function replaceChain(
  parts: DirectoryCheckpointsParts,
  { timers, pace, beforeSlice, isRewrite }: Replacement,
): Promise<number> {
  const { memory, log, manifest } = parts;
  const place = isRewrite ? parts.placeWithoutReserve : parts.place;
  await parts.beforeEach();
  const { snapshot, quarantine } = manifest.current;
  // Without a write since the last checkpoint, the new one would get its name, and overwrite the damaged file.
  const { sequence, firstBatch } = await log.rotate(
    quarantine.includes(checkpointName(snapshot)) ? snapshot : 0,
  );
  let isFailureHarmless = isRewrite;
  try {
    const bytes = await writeCheckpoint({
      place,
      timers,
      pace,
      sequence,
      beforeSlice,
      cursor: memory.liveRecords(),
      keys: memory.entries,
      promises: memory.promises.size,
      liveBytes: memory.liveBytes,
      ceiling: log.ceiling,
      beforeNaming: () => {
        isFailureHarmless = false;
        return log.sync();
      },
    });
    await manifest.update((current) => ({
      snapshot: sequence,
      logFirst: sequence,
      batchFirst: firstBatch,
      ceiling: log.ceiling,
      newestTimestamp: memory.newestTimestamp,
      // Older quarantined files were set aside by earlier checkpoints.
      quarantine: current.quarantine.filter((name) => inChain(current, name)),
    }));
    log.release(sequence);
    await releaseOldFiles(place, manifest.current);
    return bytes;
  } catch (error) {
    // The chain that counts is still complete. But a disk that failed to sync cannot be trusted with another
    // acknowledgement.
    if (isSystemError(error) && !isDiskFull(error) && !isFailureHarmless)
      log.fail(error, 'writing a snapshot failed');
    // The log may have begun a file before the loss. Ending that file makes the next write notice the loss too.
    if (error instanceof DirectoryLostError) await log.rotate().catch(() => undefined);
    throw error;
  }
}
