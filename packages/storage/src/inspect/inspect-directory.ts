import { TextDecoder } from 'node:util';

import { isKvError } from '@kv/errors';

import { isDamage } from '../files/damaged-file.js';
import { naming } from '../files/file-errors.js';
import { isReadError } from '../files/with-file.js';
import { joinPath, manifestName } from '../format/file-names.js';
import { type Manifest, readManifest } from '../format/manifest.js';
import { SegmentedMemory } from '../memory/segmented-memory.js';
import { viewRecord } from '../record/record.js';
import { readWithoutLock } from '../recovery/read-without-lock.js';
import { replay, type Replayed } from '../recovery/replay.js';
import { nextIncarnation } from '../recovery/suspect-marks.js';
import { refuseWithoutManifest } from '../recovery/take-directory.js';
import { inspectFiles } from './inspect-file.js';
import { liveEntries, liveIntents, liveRecords, loggedRecords, recordsOfChain } from './inspected-records.js';
import type {
  DirectoryInspection,
  FileInspection,
  InspectPorts,
  ManifestInspection,
  ReadingPorts,
  RecoveryForecast,
} from './inspection.js';
import { manifestFromNames } from './manifest-from-names.js';

/**
 * Reads a data directory: every checksum, and what opening it would do. It changes nothing and takes no lock. Beside a
 * writer it shows one state of the store.
 *
 * @throws KvError `invalid-argument` if there is no such directory, or it may not be read; `unavailable` if a writer
 * has disturbed every reading
 */
export async function inspectDirectory(directory: string, ports: InspectPorts): Promise<DirectoryInspection> {
  return naming(`cannot inspect ${directory}`, async () => {
    const names = await ports.fileSystem.list(directory);
    const refusal = await refusalOfManifest(directory, names, ports);
    const inspectRefused = refusal?.isDamage === true ? salvageOf : listingOf;
    const found: Findings =
      refusal === undefined
        ? await findingsOf(directory, names, ports)
        : { ...(await inspectRefused(directory, names, ports)), refusal: refusal.message };
    const { manifest, standIn, files, memory, recovery, salvage } = found;
    return {
      directory,
      manifest: manifest === undefined ? undefined : summaryOf(manifest),
      refusal: found.refusal,
      lockedBy: names.includes('LOCK') ? await ownerOf(directory, ports) : undefined,
      files,
      recovery,
      salvage,
      entries: () => (memory === undefined ? [] : liveEntries(memory)),
      intents: () => (memory === undefined ? [] : liveIntents(memory)),
      promises: () => (memory === undefined ? [] : liveRecords(memory.promises)),
      records: () =>
        standIn === undefined
          ? loggedRecords(directory, { manifest }, ports)
          : recordsOfChain(directory, standIn, ports),
    };
  });
}

interface Refusal {
  readonly message: string;
  readonly isDamage: boolean;
}

async function refusalOfManifest(
  directory: string,
  names: readonly string[],
  { fileSystem }: InspectPorts,
): Promise<Refusal | undefined> {
  try {
    const manifest = await readManifest(fileSystem, directory);
    if (manifest !== undefined) return undefined;
    refuseWithoutManifest(directory, names);
    return { message: `${directory} has no data: opening it would make a new store`, isDamage: false };
  } catch (error) {
    if (isKvError(error)) return { message: error.message, isDamage: isDamage(error) };
    if (isReadError(error))
      return { message: `the disk cannot read ${joinPath(directory, manifestName)}`, isDamage: true };
    throw error;
  }
}

interface Findings extends Forecast {
  readonly manifest?: Manifest;
  /** This takes the place of a manifest that is damaged or missing. */
  readonly standIn?: Manifest;
  readonly salvage?: RecoveryForecast | undefined;
  readonly files: readonly FileInspection[];
}

async function salvageOf(
  directory: string,
  names: readonly string[],
  ports: ReadingPorts,
): Promise<Findings> {
  const files = await inspectFiles(directory, { names, manifest: undefined }, ports);
  const standIn = await manifestFromNames(directory, names, ports);
  if (standIn === undefined) return { files };
  const { memory, recovery } = await forecastOf(directory, standIn, ports);
  return memory === undefined ? { files } : { files, standIn, memory, salvage: recovery };
}

/** Lists the files without a verdict on their contents, because this release could misread those of a newer one. */
async function listingOf(
  directory: string,
  names: readonly string[],
  ports: ReadingPorts,
): Promise<Findings> {
  const files = await inspectFiles(directory, { names, manifest: undefined }, ports);
  return { files: files.map((file) => ({ ...file, content: undefined })) };
}

function findingsOf(
  directory: string,
  listed: readonly string[],
  { fileSystem, timers }: InspectPorts,
): Promise<Findings> {
  return readWithoutLock({ fileSystem, directory }, async (chain) => {
    const { manifest } = chain;
    const ports = { fileSystem: chain.fileSystem, timers };
    const names = [...new Set([...listed, ...chain.names])];
    const files = await inspectFiles(directory, { names, manifest }, ports);
    const forecast = await forecastOf(directory, manifest, ports);
    const inFiles = files.flatMap(
      ({ name, content }) => content?.damage.map((reason) => `${name}: ${reason}`) ?? [],
    );
    return {
      result: { manifest, files, ...forecast },
      damage: [...inFiles, ...(forecast.recovery?.damage ?? [])],
    };
  });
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
  { fileSystem, timers }: ReadingPorts,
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
    partitions,
    retainTombstones,
    incarnation,
    snapshot,
    logFirst,
    logLast,
    ceiling,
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
