import { isKvError } from '@kv/errors';

import { backUp } from '../backup/back-up.js';
import type { Checkpoints } from '../checkpoint/checkpoints.js';
import { createDirectoryCheckpoints } from '../checkpoint/directory-checkpoints.js';
import { DirectoryLostError, isDirectoryDeleted } from '../files/directory-lost.js';
import { isSystemError, naming } from '../files/file-errors.js';
import { type OwnDirectory, ownDirectory } from '../files/own-directory.js';
import { FormatLevel } from '../format/format-level.js';
import { inChain, type ManifestFile, type PurgeFloors } from '../format/manifest.js';
import { diskReserveKeptBytes } from '../limits.js';
import { GroupCommitLog } from '../log/group-commit.js';
import { deletedBeforeWrites } from '../log/log-errors.js';
import { LogFiles, type LogFilesStart } from '../log/log-files.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import type { RecordMemory, RecoverySegment } from '../memory/record-memory.js';
import type { ResolvedEngineOptions } from '../options.js';
import type { EnginePorts, Logger } from '../ports.js';
import type { StoredFloors } from '../purge/local-purging.js';
import { guardManifest } from '../recovery/manifest-guard.js';
import { releaseOldFiles } from '../recovery/old-files.js';
import { OpeningLoss } from '../recovery/opening-loss.js';
import type { Tidy } from '../recovery/record-walk.js';
import { replay, type Replayed } from '../recovery/replay.js';
import { createSuspectMarks, type SuspectMarks } from '../recovery/suspect-marks.js';
import { takeDirectory, type TakenDirectory, unlessFull } from '../recovery/take-directory.js';
import { drawingOnReserve } from '../reserve/drawing-on-reserve.js';
import { warnUser } from '../system/warn-user.adapter.js';
import type { RecoveryReport } from './engine.js';

/** The part of an engine that is on the disk. */
export interface EngineFiles {
  readonly log: WriteAheadLog;
  readonly checkpoints: Checkpoints;
  readonly suspects: SuspectMarks;
  readonly floors: StoredFloors;
  readonly level: FormatLevel;
  readonly recovery: RecoveryReport;
  readonly openedSequence: number;
  /** Is true while the next opening would still read damaged files. A checkpoint replaces them. */
  readonly damaged: boolean;
  /** Records the loss that the opening found, if a full disk or the hope of a passing read error has put that off. */
  acceptLoss?(): Promise<void>;
  readonly manifest: ManifestFile;
  /** See `StorageEngine.backup`. `beforeSlice` throws to give up. */
  backup(directory: string, beforeSlice: () => void): Promise<void>;
  /**
   * Call this after the log is closed. It records in the manifest that everything is synced, if so, and
   * unlocks the directory.
   */
  release(outcome: { readonly synced: boolean }): Promise<void>;
}

export interface EngineMemory {
  readonly memory: RecordMemory;
  /** Takes a verified record in as if it had just been applied. */
  readonly append: (segment: RecoverySegment, offset: number, length: number) => void;
  readonly tidy?: Tidy;
}

/**
 * Opens a data directory and reads what it holds into the memory.
 *
 * @throws TypeError, or KvError `invalid-argument` (an option, permissions), `unavailable` (another process has the
 * directory), `corrupt` (it is of another program, or a newer version)
 */
export async function openFiles(
  options: ResolvedEngineOptions,
  ports: EnginePorts,
  into: EngineMemory,
): Promise<EngineFiles> {
  const { timers, logger } = ports;
  const { directory, retainTombstones } = options;
  const own = ownDirectory(ports.fileSystem, directory, ports.onDirectoryLost);
  const guard = guardManifest(own.fileSystem, directory, ports.onDirectoryLost);
  const { fileSystem } = guard ?? own;
  let taken: TakenDirectory | undefined;
  try {
    taken = await takeDirectory(drawingOnReserve(fileSystem, options.reserves.disk), options, {
      logger,
      own: guard,
    });
    const { lock, manifest, names } = taken;
    // Only the caller of an embedded store can act on a failed close, so a node's writes do not pay for this check.
    const beforeAppend = retainTombstones ? undefined : () => own.noteWrite();
    const files = await naming(`cannot recover ${directory}`, () =>
      recover(options, { ...ports, fileSystem, beforeAppend }, { manifest, names, into }),
    );
    const level = new FormatLevel(manifest);
    return {
      ...files,
      level,
      get damaged() {
        return manifest.current.quarantine.some((name) => inChain(manifest.current, name));
      },
      manifest,
      backup: (to, beforeSlice) =>
        backUp({
          fileSystem: ports.fileSystem,
          directory: to,
          timers,
          beforeSlice,
          memory: into.memory,
          log: files.log,
          suspects: files.suspects,
          level,
          retainTombstones,
        }),
      async release({ synced }) {
        try {
          // The end of an unreadable log is unknown, so the next opening has to search for it.
          if (synced && !files.loss.isUndecided) await noteEnd(files.logFiles, own, logger);
        } finally {
          own.release();
          await lock.release();
        }
      },
    };
  } catch (error) {
    own.release();
    if (taken !== undefined) await taken.lock.release();
    throw error;
  }
}

type RecoveryPorts = EnginePorts & Pick<LogFilesStart, 'beforeAppend'>;

/** Replays the files into the memory, and opens the log behind them. */
async function recover(
  options: ResolvedEngineOptions,
  ports: RecoveryPorts,
  { manifest, names, into }: Pick<TakenDirectory, 'manifest' | 'names'> & { readonly into: EngineMemory },
) {
  const { fileSystem, timers, logger } = ports;
  const { directory } = options;
  let opened = false;
  const crash = crashOfTheMachine(manifest, options, ports.bootId);
  into.memory.raiseNewest(manifest.current.newestTimestamp);
  const found = await replay({ fileSystem, timers, directory, manifest: manifest.current, ...into });
  if (crash !== undefined) found.damage.addCrash(crash);
  logRecovery(logger, directory, found);
  warnWithoutBootId(options, ports);
  const loss = new OpeningLoss(options, manifest, found);
  const onFatal = (error: Error): void => {
    // A failure during opening is reported by the opening itself.
    if (opened) ports.onFatal?.(error);
  };
  const files = assemble(options, { ...ports, onFatal }, { manifest, found, loss, into });
  // If the chain is damaged, keep the older files, which may make up for some of the loss.
  if (found.damage.partitions.size > 0) await loss.note().catch(unlessFull);
  else await releaseOldFiles({ fileSystem, directory }, manifest.current, names).catch(unlessFull);
  await writeAgain(files.log, into.memory);
  opened = true;
  const floors = { ...loss.floors, store: (change: PurgeFloors) => manifest.update(change) };
  return { ...files, floors, loss, openedSequence: found.lastBatch };
}

async function noteEnd(logFiles: LogFiles, own: OwnDirectory, logger: Logger | undefined): Promise<void> {
  try {
    await logFiles.noteEnd();
  } catch (error) {
    // The caller must learn that its data is no longer at the path. But tests often delete a directory before they close it.
    if (error instanceof DirectoryLostError && !error.isRemoved) throw error;
    if (own.hasLostWrites()) throw deletedBeforeWrites(error);
    if (isDirectoryDeleted(error)) {
      const message = 'the directory was deleted, or moved by copying it: writes since then are lost';
      warnUser(logger, message, { code: 'KV_DIRECTORY_DELETED', cause: error });
      return;
    }
    // This failure loses nothing, because all writes are on stable storage.
    logger?.warn({ err: error }, 'where the log ends could not be noted: the next opening searches for it');
  }
}

function assemble(
  options: ResolvedEngineOptions,
  ports: RecoveryPorts,
  {
    manifest,
    found,
    loss,
    into: { memory },
  }: {
    readonly manifest: ManifestFile;
    readonly found: Replayed;
    readonly loss: OpeningLoss;
    readonly into: EngineMemory;
  },
): Pick<EngineFiles, 'log' | 'checkpoints' | 'suspects' | 'acceptLoss' | 'recovery'> & {
  readonly logFiles: LogFiles;
} {
  const { fileSystem, clock, timers, logger, onSync } = ports;
  const { directory, partitions, durability } = options;
  const place = { fileSystem, directory, partitions, syncsBatches: durability === 'always', onSync };
  const run = { durability, boot: ports.bootId ?? '' };
  const { lastBatch, syncedThrough: continuesAfter, logBytes: olderBytes, newestLog } = found;
  const logFiles = new LogFiles({
    place,
    manifest,
    run,
    lastBatch,
    continuesAfter,
    olderBytes,
    newestLog,
    beforeFirst: () => loss.note(),
    beforeAppend: ports.beforeAppend,
  });
  const log = new GroupCommitLog(
    { ...options, ceiling: found.ceiling },
    {
      source: memory,
      files: logFiles,
      reserve: options.reserves.disk,
      timers,
      logger,
      onFatal: (error) => ports.onFatal?.(error),
    },
  );
  const checkpoints = createDirectoryCheckpoints({
    clock,
    timers,
    memory,
    log,
    manifest,
    place: {
      ...place,
      fileSystem: drawingOnReserve(fileSystem, options.reserves.disk, diskReserveKeptBytes),
    },
    placeWithoutReserve: place,
    beforeEach: () => loss.beforeCheckpoint(),
    bytes: found.checkpointBytes,
  });
  const { records, cutBytes, damage } = found;
  return {
    log,
    logFiles,
    checkpoints,
    suspects: createSuspectMarks(options, manifest, damage),
    acceptLoss: () => loss.accept(),
    recovery: { records, cutBytes, damage: damage.reasons },
  };
}

/**
 * Writes the records that were found after the last sync to a new file before anybody sees
 * them, if there is room.
 */
async function writeAgain(log: WriteAheadLog, memory: RecordMemory): Promise<void> {
  if (memory.untakenBytes === 0) return;
  try {
    await log.sync();
  } catch (error) {
    if (isKvError(error) && error.code === 'disk-full') return;
    // Throw the system's own error, which says more than that the log has failed.
    throw isKvError(error) && error.code === 'internal' && isSystemError(error.cause) ? error.cause : error;
  }
}

/**
 * Describes the machine crash that ended the last run, if it may have lost unsynced writes. A store that is
 * the only copy has to accept that loss, which its durability level allows.
 */
function crashOfTheMachine(
  { current: { running } }: ManifestFile,
  { damage }: ResolvedEngineOptions,
  bootId: string | undefined,
): string | undefined {
  if (damage !== 'rebuild' || running === null || running.durability === 'always') return undefined;
  if (bootId !== undefined && running.boot === bootId) return undefined;
  if (bootId === undefined || running.boot === '') {
    return `the last run ended abruptly while durability was '${running.durability}', and without a boot id from the system that counts as a crash of the machine`;
  }
  return `the machine stopped while durability was '${running.durability}'`;
}

function warnWithoutBootId(
  { damage, durability }: ResolvedEngineOptions,
  { bootId, logger }: EnginePorts,
): void {
  if (damage !== 'rebuild' || durability === 'always' || bootId !== undefined) return;
  logger?.warn(
    { durability },
    "the system tells no boot id, so a killed process counts as a crashed machine and is rebuilt: durability 'always' avoids that",
  );
}

export function logRecovery(
  logger: Logger | undefined,
  directory: string,
  { records, cutBytes, damage }: Replayed,
): void {
  logger?.info({ directory, records }, 'data directory opened');
  if (cutBytes > 0)
    logger?.info(
      { directory, cutBytes },
      'the end of the log is incomplete, and was cut: a crash interrupted its writes, or the disk has lost them',
    );
  if (damage.partitions.size === 0 && damage.reasons.length === 0) return;
  logger?.error(
    { directory, partitions: damage.partitions.size, reasons: damage.reasons },
    'records may be lost: these partitions are suspect',
  );
}
