import type { KvError } from '@kv/errors';

import type { FileSystem, PinnedDirectory } from '../ports.js';
import { DirectoryLostError } from './directory-lost.js';
import { isDenied, isMissing } from './file-errors.js';

export interface OwnDirectory {
  /** Its first call must be `makeDirectory` of the directory, which decides what the path means from then on. */
  readonly fileSystem: FileSystem;
  /** Call this before a write to an open file, which succeeds even in a deleted directory. */
  noteWrite(): void;
  /** Returns true if a write certainly came after the directory was deleted. */
  hasLostWrites(): boolean;
  /** Call this after the last file operation. */
  release(): void;
}

type Redirect = (path: string) => string;

/**
 * Keeps a store, a node or a backup with the directory that it opened. Paths in `directory` are redirected to its
 * real path, so a new working directory or a repointed symbolic link changes nothing. Each operation that takes a
 * path first checks that the real path still leads to the same directory. If only the given path does, as after a
 * parent was renamed, it uses that one. Writes to open files are not checked.
 *
 * A file system without `realPath` gets the paths as they were given, and one without `pinDirectory` is used as it is.
 *
 * @param onLost is called before an operation rejects with `DirectoryLostError`
 */
export function ownDirectory(
  fileSystem: FileSystem,
  directory: string,
  onLost?: (error: KvError) => void,
): OwnDirectory {
  const pin = fileSystem.pinDirectory?.bind(fileSystem);
  if (pin === undefined)
    return { fileSystem, noteWrite: () => undefined, hasLostWrites: () => false, release: () => undefined };
  let realPath = directory;
  let pinned: PinnedDirectory | undefined;
  let hasLostWrites = false;
  const stampOf = fileSystem.stampOf?.bind(fileSystem);

  /** Returns a path that leads to the directory now. */
  async function locate(): Promise<string> {
    if (pinned === undefined) return directory;
    const state = await pinned.state().catch((error: unknown) => ({ error }));
    if (state === 'in-place') return realPath;
    if (directory !== realPath && (await pinned.state(directory).catch(() => undefined)) === 'in-place')
      return directory;
    if (typeof state === 'object') throw state.error;
    const error = new DirectoryLostError(realPath, (await pinned.isDeleted?.()) === true ? 'deleted' : state);
    onLost?.(error);
    throw error;
  }

  async function checked<Result>(operation: (at: Redirect) => Promise<Result>): Promise<Result> {
    const location = await locate();
    try {
      return await operation(redirect(directory, location));
    } catch (error) {
      // The path may have stopped leading to the directory just after the check.
      const next = isMissing(error) || isDenied(error) ? await locate() : location;
      if (next === location) throw error;
      return operation(redirect(directory, next));
    }
  }

  /** A subdirectory is looked for wherever its parent is found. */
  function followingParent(inner: PinnedDirectory, pinnedPath: string): PinnedDirectory {
    return {
      async state(path = pinnedPath) {
        const state = await checked((at) => inner.state(at(path)));
        // A second look tells a lost subdirectory from a parent that was renamed during the first.
        return state === 'in-place' ? state : checked((at) => inner.state(at(path)));
      },
      isDeleted: inner.isDeleted?.bind(inner),
      release: () => inner.release(),
    };
  }

  return {
    fileSystem: {
      async makeDirectory(path) {
        await checked((at) => fileSystem.makeDirectory(at(path)));
        if (pinned !== undefined) return;
        realPath = (await fileSystem.realPath?.(directory)) ?? directory;
        pinned = await pin(realPath);
      },
      list: (path) => checked((at) => fileSystem.list(at(path))),
      openForRead: (path) => checked((at) => fileSystem.openForRead(at(path))),
      create: (path, options) => checked((at) => fileSystem.create(at(path), options)),
      rename: (from, to) => checked((at) => fileSystem.rename(at(from), at(to))),
      remove: (path) => checked((at) => fileSystem.remove(at(path))),
      syncDirectory: (path) => checked((at) => fileSystem.syncDirectory(at(path))),
      lock: (path, checkNames) => checked((at) => fileSystem.lock(at(path), checkNames)),
      pinDirectory: async (path) => followingParent(await checked((at) => pin(at(path))), path),
      stampOf: stampOf && ((path) => checked((at) => stampOf(at(path)))),
    },
    noteWrite() {
      hasLostWrites ||= pinned?.isKnownDeleted?.() === true;
    },
    hasLostWrites: () => hasLostWrites,
    release: () => pinned?.release(),
  };
}

function redirect(directory: string, location: string): Redirect {
  return (path) => {
    const isInside = path === directory || path.startsWith(`${directory}/`);
    return isInside ? location + path.slice(directory.length) : path;
  };
}
