import { isKvError } from '@kv/errors';

import { backUp } from '../backup/back-up.js';
import type { StorageEngine } from './engine.js';
import type { LogPosition } from '../log/log-position.js';
import { LocalEngine } from './local-engine.js';
import { openedLogBytesMax, openedLogRatio } from '../limits.js';
import { createVolatileLog } from '../log/volatile-log.js';
import { Cleaner } from '../memory/cleaner.js';
import { SegmentedMemory } from '../memory/segmented-memory.js';
import { type EngineOptions, type ResolvedEngineOptions, resolveEngineOptions } from '../options.js';
import type { EnginePorts } from '../ports.js';
import { viewRecord } from '../record/record.js';
import { type EngineFiles, openFiles } from '../recovery/open-files.js';
import { createSuspectMarks } from '../recovery/suspect-marks.js';
import { FormatLevel } from '../recovery/format-level.js';
import { createNoCheckpoints } from '../checkpoint/checkpoints.js';
import { memoryBytesMaxDefault } from '../system/machine-memory.adapter.js';

/**
 * Opens a data directory, creating it if need be, and recovers what it holds. The directory is this engine's alone until
 * `close()`.
 *
 * @throws TypeError, or KvError `invalid-argument` (an option, permissions), `unavailable` (another process has the
 * directory), `corrupt` (it is of another program, or a newer version), `disk-full`. Damaged records do not prevent opening: see
 * `suspectPartitions`
 */
export function openEngine(options: EngineOptions, ports: EnginePorts): Promise<StorageEngine> {
  return openLocalEngine(options, ports);
}

/** Works like `openEngine`, but returns the class with its package-internal methods. */
export async function openLocalEngine(options: EngineOptions, ports: EnginePorts): Promise<LocalEngine> {
  const resolved = resolveEngineOptions(options, { memoryBytesMax: memoryBytesMaxDefault });
  const memory = new SegmentedMemory(resolved);
  const { clock, timers, logger } = ports;
  if ((options.memoryBytesMax ?? 0) > resolved.memoryBytesMax) {
    logger?.warn(
      { askedBytes: options.memoryBytesMax, memoryBytesMax: resolved.memoryBytesMax },
      'the memory limit is cut to the most that one store can hold: run more nodes or stores to use more memory',
    );
  }
  const files =
    resolved.directory === ':memory:'
      ? noFiles(resolved, ports, memory)
      : await filesOf(resolved, ports, memory);
  const engine = new LocalEngine(resolved, { memory, files }, { clock, timers, logger });
  try {
    await engine.purging.recover();
    if (resolved.damage === 'accept' && engine.suspectPartitions.size > 0) {
      await engine.clearSuspect(engine.suspectPartitions);
    }
    if (engine.suspectPartitions.size === 0) await shortenLog(engine);
  } catch (error) {
    await engine.close().catch(() => undefined);
    throw error;
  }
  return engine;
}

/** Takes a checkpoint if the log is long, so that the next opening does not read superseded records again. */
async function shortenLog(engine: LocalEngine): Promise<void> {
  const { logBytes } = engine.stats();
  if (logBytes <= openedLogBytesMax || logBytes <= openedLogRatio * engine.memory.liveBytes) return;
  try {
    await engine.snapshot();
  } catch (error) {
    if (!isKvError(error) || error.code !== 'disk-full') throw error;
  }
}

function filesOf(
  options: ResolvedEngineOptions,
  ports: EnginePorts,
  memory: SegmentedMemory,
): Promise<EngineFiles> {
  // A segment that is half cleaned in the end is left as it is: the engine's own cleaner begins anew.
  const cleaner = new Cleaner(memory);
  const nowMs = ports.clock.nowMs();
  return openFiles(options, ports, {
    memory,
    // Replayed records are durable and have position 0, unlike those that recovery appends.
    tidy: (bytesMax) => cleaner.clean({ durableUpTo: 0 as LogPosition, nowMs, bytesMax }),
    append: (segment, offset, length) => memory.appendAgain(viewRecord(segment.bytes, offset, length)),
  });
}

function noFiles(
  options: ResolvedEngineOptions,
  { fileSystem, timers }: EnginePorts,
  memory: SegmentedMemory,
): Omit<EngineFiles, 'manifest'> {
  const log = createVolatileLog(memory);
  const suspects = createSuspectMarks(options);
  const level = new FormatLevel();
  const { retainTombstones } = options;
  return {
    log,
    checkpoints: createNoCheckpoints(),
    suspects,
    level,
    floors: { store: () => Promise.resolve() },
    backup: (directory, beforeSlice) =>
      backUp({
        fileSystem,
        timers,
        directory,
        memory,
        log,
        suspects,
        level,
        retainTombstones,
        beforeSlice,
      }),
    recovery: { records: 0, cutBytes: 0, damage: [] },
    damaged: false,
    release: () => Promise.resolve(),
  };
}
