import { isKvError } from '@kv/errors';

import { SegmentedMemory } from '../memory/segmented-memory.js';
import { viewRecord } from '../record/record.js';
import { joinPath } from '../recovery/file-names.js';
import { type Manifest, readManifest } from '../recovery/manifest.js';
import { replay, type Replayed } from '../recovery/replay.js';
import { nextIncarnation } from '../recovery/suspect-marks.js';
import { naming, refuseWithoutManifest } from '../recovery/take-directory.js';
import { inspectFiles } from './inspect-file.js';
import type {
  DirectoryInspection,
  InspectPorts,
  ManifestInspection,
  RecoveryForecast,
} from './inspection.js';
import { liveEntries, liveRecords, loggedRecords } from './inspected-records.js';

/**
 * Reads a data directory offline: every checksum, and what opening it would do. It changes nothing and
 * ignores the lock, so the result for a directory in use may be inconsistent.
 *
 * @throws KvError `invalid-argument` if there is no such directory, or it may not be read
 */
export async function inspectDirectory(directory: string, ports: InspectPorts): Promise<DirectoryInspection> {
  return naming(`cannot inspect ${directory}`, async () => {
    const names = await ports.fileSystem.list(directory);
    const { manifest, refusal } = await manifestOf(directory, names, ports);
    const files = await inspectFiles(directory, { names, manifest }, ports);
    const forecast = manifest === undefined ? undefined : await forecastOf(directory, manifest, ports);
    return {
      directory,
      manifest: manifest === undefined ? undefined : summaryOf(manifest),
      refusal: refusal ?? forecast?.refusal,
      lockedBy: names.includes('LOCK') ? await ownerOf(directory, ports) : undefined,
      files,
      recovery: forecast?.recovery,
      entries: () => (forecast?.memory === undefined ? [] : liveEntries(forecast.memory)),
      promises: () => (forecast?.memory === undefined ? [] : liveRecords(forecast.memory.promises)),
      records: () => loggedRecords(directory, { manifest }, ports),
    };
  });
}

async function manifestOf(
  directory: string,
  names: readonly string[],
  { fileSystem }: InspectPorts,
): Promise<{ readonly manifest?: Manifest; readonly refusal?: string }> {
  try {
    const manifest = await readManifest(fileSystem, directory);
    if (manifest !== undefined) return { manifest };
    refuseWithoutManifest(directory, names);
    return { refusal: `${directory} has no data: opening it would make a new store` };
  } catch (error) {
    if (isKvError(error)) return { refusal: error.message };
    throw error;
  }
}

interface Forecast {
  readonly memory?: SegmentedMemory;
  readonly recovery?: RecoveryForecast;
  readonly refusal?: string;
}

/** Runs a recovery without writing anything. */
async function forecastOf(
  directory: string,
  manifest: Manifest,
  { fileSystem, timers }: InspectPorts,
): Promise<Forecast> {
  const { partitions, retainTombstones } = manifest;
  const memory = new SegmentedMemory({ partitions, retainTombstones, logged: false });
  memory.raiseNewest(manifest.newestTimestamp);
  const append = (segment: { readonly bytes: Uint8Array }, offset: number, length: number): void => {
    memory.appendAgain(viewRecord(segment.bytes, offset, length));
  };
  try {
    const found = await replay({ fileSystem, timers, directory, manifest, memory, append });
    return { memory, recovery: recoveryOf(manifest, memory, found) };
  } catch (error) {
    if (isKvError(error)) return { refusal: error.message };
    throw error;
  }
}

function recoveryOf(manifest: Manifest, memory: SegmentedMemory, found: Replayed): RecoveryForecast {
  const { records, cutBytes, damage, ceiling } = found;
  const suspect = new Set([...manifest.suspect, ...damage.partitions]);
  return {
    records,
    keys: memory.keys,
    tombstones: memory.tombstones,
    promises: memory.promises.size,
    liveBytes: memory.liveBytes,
    cutBytes,
    damage: damage.reasons,
    suspectPartitions: [...suspect].sort((a, b) => a - b),
    incarnation:
      suspect.size > manifest.suspect.length ? nextIncarnation(manifest.incarnation) : manifest.incarnation,
    newestTimestamp: memory.newestTimestamp,
    ceiling,
  };
}

function summaryOf({ suspect, running, ...manifest }: Manifest): ManifestInspection {
  const { partitions, retainTombstones, incarnation, snapshot, logFirst, logLast, ceiling } = manifest;
  return {
    ...{ partitions, retainTombstones, incarnation, snapshot, logFirst, logLast, ceiling },
    areUpdatesAllowed: manifest.updates === true,
    suspectPartitions: suspect,
    openAt: running?.durability,
  };
}

/** Returns the process id in the lock file, or undefined if it has none. */
async function ownerOf(directory: string, { fileSystem }: InspectPorts): Promise<number | undefined> {
  try {
    const file = await fileSystem.openForRead(joinPath(directory, 'LOCK'));
    try {
      const bytes = new Uint8Array(1024);
      const count = await file.read(bytes, 0);
      const owner = JSON.parse(new TextDecoder().decode(bytes.subarray(0, count))) as {
        readonly pid?: unknown;
      } | null;
      return typeof owner?.pid === 'number' ? owner.pid : undefined;
    } finally {
      await file.close();
    }
  } catch {
    return undefined;
  }
}
