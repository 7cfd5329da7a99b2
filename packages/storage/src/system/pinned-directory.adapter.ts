import { closeSync, fstat, fstatSync, open } from 'node:fs';
import { readlink, realpath, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import { promisify } from 'node:util';

import { fileErrorCode } from '../files/file-errors.js';
import { deletionCheckIntervalMs } from '../limits.js';
import type { DirectoryState, PinnedDirectory } from '../ports.js';

interface SystemPinnedDirectory extends PinnedDirectory {
  /** Returns a path that leads to the directory until `release`. Only Linux can find a directory that was moved. */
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
  // Some file systems report no links for any directory.
  const hadLinks = ((await linkCount()) ?? 0) > 0;
  let nextCheckAtMs = 0;

  async function linkCount(): Promise<number | undefined> {
    if (descriptor === undefined) return undefined;
    return (await promisify(fstat)(descriptor).catch(() => undefined))?.nlink;
  }

  async function leadsHere(path: string): Promise<boolean> {
    return identity !== undefined && (await identityAt(path).catch(() => undefined)) === identity;
  }

  async function pathByDescriptor(): Promise<string | undefined> {
    if (descriptor === undefined) return undefined;
    return readlink(`/proc/self/fd/${descriptor}`).catch(() => undefined);
  }

  async function isUnlinked(): Promise<boolean> {
    if (hadLinks && (await linkCount()) === 0) return true;
    // An overlay file system may still report a link.
    const path = await pathByDescriptor();
    return path?.endsWith(' (deleted)') === true && !(await leadsHere(path));
  }

  async function isDeleted(): Promise<boolean> {
    const present = await identityAt(directory).catch(() => undefined);
    // A move to another file system unlinks the directory too.
    const isOnOtherDevice = present !== undefined && deviceOf(present) !== deviceOf(identity);
    return !isOnOtherDevice && isUnlinked();
  }

  function isKnownDeleted(): boolean {
    const nowMs = performance.now();
    if (!hadLinks || descriptor === undefined || nowMs < nextCheckAtMs) return false;
    nextCheckAtMs = nowMs + deletionCheckIntervalMs;
    try {
      return fstatSync(descriptor).nlink === 0;
    } catch {
      return false;
    }
  }

  async function state(path = directory): Promise<DirectoryState> {
    const present = await identityAt(path);
    if (identity === undefined || present === identity) return 'in-place';
    if (present !== undefined) return 'displaced';
    return (await pathByDescriptor()) === undefined || (await isUnlinked()) ? 'removed' : 'displaced';
  }

  async function locate(): Promise<string | undefined> {
    if (await leadsHere(directory)) return directory;
    // The descriptor's own link works even if the process may no longer enter the parents.
    for (const path of [await pathByDescriptor(), `/proc/self/fd/${descriptor}`]) {
      if (path !== undefined && (await leadsHere(path))) return path;
    }
    return undefined;
  }

  return {
    state,
    isDeleted,
    isKnownDeleted,
    locate,
    release() {
      if (descriptor !== undefined) closeSync(descriptor);
      descriptor = undefined;
    },
  };
}

/** Some drives of Windows have no real paths, and a process may lack access to the parents of its working directory. */
export async function realPath(directory: string): Promise<string> {
  const real = await realpath(directory).catch(() => undefined);
  if (real === undefined) return directory;
  // Node's permission model judges a path by its text, so it may allow a symbolic link and deny its target.
  const { permission } = process as Partial<NodeJS.Process>;
  const isAllowed = ['fs.read', 'fs.write'].every((scope) => permission?.has(scope, real) !== false);
  return isAllowed ? real : resolve(directory);
}

function deviceOf(identity: string | undefined): string | undefined {
  return identity?.split(' ')[0];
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
