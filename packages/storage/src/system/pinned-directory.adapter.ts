import { closeSync, open } from 'node:fs';
import { readlink, realpath, stat } from 'node:fs/promises';
import { promisify } from 'node:util';

import type { DirectoryState, PinnedDirectory } from '../ports.js';
import { fileErrorCode } from './file-errors.js';

interface SystemPinnedDirectory extends PinnedDirectory {
  /** Returns the path at which the directory is now. Only Linux can find a directory that was moved. */
  locate(): Promise<string | undefined>;
}

/**
 * Recognises a directory by its device and inode number. An open descriptor keeps the system from giving that
 * number to a new directory. The birth time would not do: where the system has none, Node reports the time of
 * the last change instead.
 *
 * A file system without inode numbers reports 0 for every directory, so any directory at the path passes.
 * Everything passes if the path leads nowhere from the start, as when a wrapper keeps the files somewhere else.
 */
export async function pinDirectory(directory: string): Promise<SystemPinnedDirectory> {
  const identity = await identityAt(directory);
  // The garbage collector would close a FileHandle. Windows needs no descriptor, because NTFS does not reuse its ids.
  const isHeld = identity !== undefined && process.platform !== 'win32';
  let descriptor = isHeld ? await promisify(open)(directory, 'r') : undefined;

  async function pathByDescriptor(): Promise<string | undefined> {
    if (descriptor === undefined) return undefined;
    const path = await readlink(`/proc/self/fd/${descriptor}`).catch(() => undefined);
    return path !== undefined && (await identityAt(path)) === identity ? path : undefined;
  }

  async function state(): Promise<DirectoryState> {
    const present = await identityAt(directory);
    if (identity === undefined || present === identity) return 'in-place';
    return present === undefined && (await pathByDescriptor()) === undefined ? 'removed' : 'displaced';
  }

  return {
    state,
    locate: async () => ((await identityAt(directory)) === identity ? directory : pathByDescriptor()),
    release() {
      if (descriptor !== undefined) closeSync(descriptor);
      descriptor = undefined;
    },
  };
}

/** Some drives of Windows have no real paths, and a process may lack access to the parents of its working directory. */
export function realPath(directory: string): Promise<string> {
  return realpath(directory).catch(() => directory);
}

/** @returns undefined if the path leads nowhere */
async function identityAt(path: string): Promise<string | undefined> {
  try {
    const { dev, ino } = await stat(path, { bigint: true });
    return ino === 0n ? 'unknown' : `${dev} ${ino}`;
  } catch (error) {
    if (fileErrorCode(error) === 'ENOENT' || fileErrorCode(error) === 'ENOTDIR') return undefined;
    throw error;
  }
}
