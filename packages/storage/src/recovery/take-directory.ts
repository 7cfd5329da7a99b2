import { KvError } from '@kv/errors';

import { damagedFile } from '../files/damaged-file.js';
import { isDiskFull, naming } from '../files/file-errors.js';
import { nodeDataAdvice, refuseNodeDirectory } from '../format/directory-kind.js';
import { dataFileOf, joinPath, manifestName } from '../format/file-names.js';
import { refuseLevelDb } from '../format/leveldb-directory.js';
import {
  createManifestFile,
  firstManifest,
  type Manifest,
  type ManifestFile,
  type OwnManifests,
  readManifest,
} from '../format/manifest.js';
import type { ResolvedEngineOptions } from '../options.js';
import type { DirectoryLock, FileSystem, Logger } from '../ports.js';
import { removeTemporaries, setStraysAside } from './old-files.js';

export interface TakenDirectory {
  readonly lock: DirectoryLock;
  readonly manifest: ManifestFile;
  /** The names that the directory held before opening changed it. */
  readonly names: readonly string[];
}

export type DirectoryOptions = Pick<ResolvedEngineOptions, 'directory' | 'partitions' | 'retainTombstones'>;

/**
 * Takes the directory, creating it and its manifest if need be.
 *
 * @throws KvError that names the path: `unavailable` if another process has it, `corrupt` if it is of another program or
 * version, `invalid-argument` if it may not be written, or was created with other options
 */
export async function takeDirectory(
  fileSystem: FileSystem,
  options: DirectoryOptions & Pick<ResolvedEngineOptions, 'wasUsed'>,
  { logger, own }: { readonly logger: Logger | undefined; readonly own: OwnManifests | undefined },
): Promise<TakenDirectory> {
  const { directory } = options;
  const lock = await naming(`cannot take the data directory ${directory}`, async () => {
    await fileSystem.makeDirectory(directory);
    return fileSystem.lock(directory, (names) => refuseNodeDirectory(directory, names));
  });
  try {
    return await naming(`cannot open the data directory ${directory}`, async () => {
      const names = await fileSystem.list(directory);
      const found = await readManifest(fileSystem, directory, options);
      if (found !== undefined) refuseOtherOptions(found, options);
      else refuseWithoutManifest(directory, names);
      if (found !== undefined) await own?.add(found, joinPath(directory, manifestName));
      const manifest = createManifestFile(fileSystem, directory, found ?? firstManifest(options), own);
      const place = { fileSystem, directory };
      await removeTemporaries(place, names);
      if (found === undefined) await manifest.update(options.wasUsed ? lossOfAll(options, logger) : {});
      else await setStraysAside(place, { names, logLast: found.logLast, logger }).catch(unlessFull);
      return { lock, manifest, names };
    });
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** The marks come with the first manifest, so that no crash can leave a store that passes for new. */
function lossOfAll(
  { directory, partitions }: DirectoryOptions,
  logger: Logger | undefined,
): Partial<Manifest> {
  logger?.error({ directory }, 'the directory has held a store, and all its files are missing');
  const all = Array.from({ length: partitions }, (_, partition) => partition);
  return { suspect: all, damaged: all };
}

/** Rethrows any error but a full disk, which prevents writing but not opening. */
export function unlessFull(error: unknown): void {
  if (!isDiskFull(error)) throw error;
}

export function refuseOtherOptions(
  manifest: Manifest,
  { directory, partitions, retainTombstones }: DirectoryOptions,
): void {
  if (manifest.retainTombstones !== retainTombstones) {
    throw new KvError(
      'invalid-argument',
      manifest.retainTombstones
        ? `${directory} was created for replication: open it as such. ${nodeDataAdvice}`
        : `${directory} was created as an embedded store: open it as such`,
    );
  }
  if (manifest.partitions !== partitions) {
    throw new KvError(
      'invalid-argument',
      `partitions: ${directory} was created with ${manifest.partitions}, not ${partitions}`,
    );
  }
}

/** A crash while the directory was created leaves no data; data without a manifest means that the manifest was lost. */
export function refuseWithoutManifest(directory: string, names: readonly string[]): void {
  refuseLevelDb(directory, names);
  refuseNodeDirectory(directory, names);
  const data = names.find((name) => {
    const file = dataFileOf(name);
    return file !== undefined && file.kind !== 'temporary';
  });
  if (data === undefined) return;
  throw damagedFile(
    `${joinPath(directory, data)} is there, but ${joinPath(directory, manifestName)} is missing`,
  );
}
