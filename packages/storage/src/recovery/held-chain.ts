import { KvError } from '@kv/errors';

import { FileShrunkError } from '../files/read-fully.js';
import { undefinedIfUnreadable } from '../files/with-file.js';
import { checkpointName, joinPath, logName, manifestName } from '../format/file-names.js';
import { type Manifest, readManifest } from '../format/manifest.js';
import { chainTriesMax } from '../limits.js';
import type { FileSystem, ReadableFile } from '../ports.js';
import { HeldFile } from './held-file.js';
import { refuseWithoutManifest } from './take-directory.js';

export interface StoreDirectory {
  readonly fileSystem: FileSystem;
  readonly directory: string;
}

/** The checkpoint and the logs of one state of a store. They are open, so a writer may remove or replace their names. */
export interface HeldChain {
  readonly manifest: Manifest;
  readonly names: readonly string[];
  /** It opens the chain's files as they were held, and all others as they are now. */
  readonly fileSystem: Pick<FileSystem, 'openForRead'>;
  release(): Promise<void>;
}

/**
 * Holds the files that have every write which was acknowledged before this call.
 *
 * @param copiedBytes this much of the end of each file is copied into memory
 * @throws KvError `unavailable` if the files were replaced during every try
 */
export async function holdChain(place: StoreDirectory, copiedBytes: number): Promise<HeldChain> {
  for (let tries = 0; tries < chainTriesMax; tries += 1) {
    const files = new HeldFiles(place);
    try {
      const manifest = await unlessMoved(place, () => openChain(place, files));
      if (manifest !== undefined) {
        await files.freeze(copiedBytes);
        return { manifest, names: files.names, fileSystem: files, release: () => files.release() };
      }
    } catch (error) {
      if (!(error instanceof FileShrunkError)) {
        await files.release();
        throw error;
      }
    }
    await files.release();
  }
  throw keptChanging(place.directory);
}

export function keptChanging(directory: string): KvError {
  return new KvError(
    'unavailable',
    `cannot read ${directory}, because its writer replaces the files faster than they are read: try again, or let it take fewer snapshots`,
  );
}

/** Drops the result if another directory has taken the path meanwhile, because the files may then be of two stores. */
async function unlessMoved<Result>(
  { fileSystem, directory }: StoreDirectory,
  task: () => Promise<Result>,
): Promise<Result | undefined> {
  const pinned = await fileSystem.pinDirectory?.(directory);
  try {
    const result = await task();
    return pinned === undefined || (await pinned.state()) === 'in-place' ? result : undefined;
  } finally {
    pinned?.release();
  }
}

/** @returns undefined if a newer checkpoint has replaced the chain meanwhile */
async function openChain(place: StoreDirectory, files: HeldFiles): Promise<Manifest | undefined> {
  const { snapshot } = await manifestOf(place);
  if (snapshot !== 0) await files.hold(checkpointName(snapshot));
  // A checkpoint can replace one of the same name, and have half a batch of a log that the first manifest did not name.
  const manifest = await manifestOf(place);
  if (manifest.snapshot !== snapshot) return undefined;
  for (let sequence = manifest.logFirst; sequence <= manifest.logLast; sequence += 1) {
    const isHeld = await files.hold(logName(sequence));
    if (!isHeld && (await manifestOf(place)).snapshot !== snapshot) return undefined;
  }
  return manifest;
}

async function manifestOf({ fileSystem, directory }: StoreDirectory): Promise<Manifest> {
  const manifest = await readManifest(fileSystem, directory);
  if (manifest !== undefined) return manifest;
  const names = await fileSystem.list(directory);
  // A writer may have created the store since the manifest was looked for.
  if (!names.includes(manifestName)) refuseWithoutManifest(directory, names);
  throw new KvError('invalid-argument', `${directory} holds no embedded store, and a reader creates none`);
}

class HeldFiles {
  readonly names: string[] = [];
  readonly #place: StoreDirectory;
  readonly #byPath = new Map<string, HeldFile>();

  constructor(place: StoreDirectory) {
    this.#place = place;
  }

  /** Returns false if the file is missing or unreadable, which is reported as damage when its records are read. */
  async hold(name: string): Promise<boolean> {
    const { fileSystem, directory } = this.#place;
    const path = joinPath(directory, name);
    const file = await fileSystem.openForRead(path).catch(undefinedIfUnreadable);
    if (file === undefined) return false;
    this.names.push(name);
    this.#byPath.set(path, new HeldFile(file));
    return true;
  }

  async freeze(copiedBytes: number): Promise<void> {
    for (const file of this.#byPath.values()) await file.freeze(copiedBytes).catch(undefinedIfUnreadable);
  }

  async openForRead(path: string): Promise<ReadableFile> {
    return this.#byPath.get(path) ?? this.#place.fileSystem.openForRead(path);
  }

  async release(): Promise<void> {
    for (const file of this.#byPath.values()) await file.release();
  }
}
