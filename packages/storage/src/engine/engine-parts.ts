/** Makes the memory and the files of an engine: for a writer, for a reader, or for `':memory:'`. */
import { KvError } from '@kv/errors';

import { backUp } from '../backup/back-up.js';
import { createNoCheckpoints } from '../checkpoint/checkpoints.js';
import { naming } from '../files/file-errors.js';
import { FormatLevel } from '../format/format-level.js';
import { createVolatileLog } from '../log/volatile-log.js';
import { Cleaner } from '../memory/cleaner.js';
import { SegmentedMemory } from '../memory/segmented-memory.js';
import type { ResolvedEngineOptions } from '../options.js';
import type { Clock, EnginePorts } from '../ports.js';
import type { LogPosition } from '../record/log-position.js';
import { viewRecord } from '../record/record.js';
import { readWithoutLock } from '../recovery/read-without-lock.js';
import { replay, type Replayed } from '../recovery/replay.js';
import { createSuspectMarks } from '../recovery/suspect-marks.js';
import { refuseOtherOptions } from '../recovery/take-directory.js';
import type { LocalEngineParts } from './local-engine.js';
import { type EngineMemory, logRecovery, openFiles } from './open-files.js';

export async function writableParts(
  options: ResolvedEngineOptions,
  ports: EnginePorts,
): Promise<LocalEngineParts> {
  const memory = new SegmentedMemory(options);
  if (options.directory === ':memory:') return volatileParts(options, ports, { memory });
  return { memory, files: await openFiles(options, ports, recoveringInto(memory, ports.clock)) };
}

/** Reads one state of an embedded store into memory. The engine has nothing to do with the directory afterwards. */
export async function readOnlyParts(
  options: ResolvedEngineOptions,
  ports: EnginePorts,
): Promise<LocalEngineParts> {
  const { directory } = options;
  const { clock, timers, logger } = ports;
  if (directory === ':memory:') {
    throw new KvError(
      'invalid-argument',
      "readOnly needs a directory, because ':memory:' has nothing to read",
    );
  }
  const content = await naming(`cannot read ${directory}`, () =>
    readWithoutLock({ fileSystem: ports.fileSystem, directory }, async ({ fileSystem, manifest }) => {
      refuseOtherOptions(manifest, options);
      const memory = new SegmentedMemory(options);
      memory.raiseNewest(manifest.newestTimestamp);
      const found = await replay({
        fileSystem,
        timers,
        directory,
        manifest,
        ...recoveringInto(memory, clock),
      });
      const suspect = new Set([...manifest.suspect, ...found.damage.partitions]);
      return { result: { memory, found, suspect }, damage: found.damage.reasons };
    }),
  );
  // An unfinished batch at the end of the log is no sign of a crash here, because a writer may be at work.
  logRecovery(logger, directory, { ...content.found, cutBytes: 0 });
  return volatileParts(options, ports, content);
}

function recoveringInto(memory: SegmentedMemory, clock: Clock): EngineMemory {
  // A segment that is half cleaned in the end is left as it is: the engine's own cleaner begins anew.
  const cleaner = new Cleaner(memory);
  const nowMs = clock.nowMs();
  return {
    memory,
    // Replayed records are durable and have position 0, unlike those that recovery appends.
    tidy: (bytesMax) => cleaner.clean({ durableUpTo: 0 as LogPosition, nowMs, bytesMax }),
    append: (segment, offset, length) => memory.appendAgain(viewRecord(segment.bytes, offset, length)),
  };
}

interface Content {
  readonly memory: SegmentedMemory;
  readonly found?: Replayed;
  readonly suspect?: ReadonlySet<number>;
}

function volatileParts(
  options: ResolvedEngineOptions,
  { fileSystem, timers }: EnginePorts,
  { memory, found, suspect }: Content,
): LocalEngineParts {
  const { records = 0, cutBytes = 0, checkpointBytes = 0 } = found ?? {};
  const logBytes = [...(found?.logBytes.values() ?? [])].reduce((sum, bytes) => sum + bytes, 0);
  const log = createVolatileLog(memory, logBytes);
  const suspects = createSuspectMarks(
    options,
    undefined,
    suspect && { partitions: suspect, inFiles: suspect },
  );
  const level = new FormatLevel();
  const { retainTombstones } = options;
  return {
    memory,
    files: {
      log,
      checkpoints: createNoCheckpoints(checkpointBytes),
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
      openedSequence: found?.lastBatch ?? 0,
      recovery: { records, cutBytes, damage: found?.damage.reasons ?? [] },
      damaged: false,
      release: () => Promise.resolve(),
    },
  };
}
