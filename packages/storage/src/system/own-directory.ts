import { KvError } from '@kv/errors';

import type { FileSystem, PinnedDirectory } from '../ports.js';

export interface OwnDirectory {
  /** Its first call must be `makeDirectory` of the directory, which decides what the path means from then on. */
  readonly fileSystem: FileSystem;
  /** Call this after the last file operation. */
  release(): void;
}

/**
 * Keeps a store, a node or a backup with the directory that it opened. Paths in `directory` are redirected to its
 * real path, so a new working directory or a repointed symbolic link changes nothing. Each operation that takes a
 * path first checks that the real path still leads to the same directory. Writes to open files are not checked.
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
  if (pin === undefined) return { fileSystem, release: () => undefined };
  let realPath = directory;
  let pinned: PinnedDirectory | undefined;

  function redirected(path: string): string {
    const isInside = path === directory || path.startsWith(`${directory}/`);
    return isInside ? realPath + path.slice(directory.length) : path;
  }

  async function checked(path: string): Promise<string> {
    if (pinned === undefined) return path;
    const state = await pinned.state();
    if (state === 'in-place') return redirected(path);
    const error = new DirectoryLostError(realPath, state === 'removed');
    onLost?.(error);
    throw error;
  }

  return {
    fileSystem: {
      async makeDirectory(path) {
        await fileSystem.makeDirectory(await checked(path));
        if (pinned !== undefined) return;
        realPath = (await fileSystem.realPath?.(directory)) ?? directory;
        pinned = await pin(realPath);
      },
      list: async (path) => fileSystem.list(await checked(path)),
      openForRead: async (path) => fileSystem.openForRead(await checked(path)),
      create: async (path, options) => fileSystem.create(await checked(path), options),
      rename: async (from, to) => fileSystem.rename(await checked(from), redirected(to)),
      remove: async (path) => fileSystem.remove(await checked(path)),
      syncDirectory: async (path) => fileSystem.syncDirectory(await checked(path)),
      lock: async (path) => fileSystem.lock(await checked(path)),
      pinDirectory: async (path) => pin(await checked(path)),
    },
    release: () => pinned?.release(),
  };
}

export class DirectoryLostError extends KvError {
  /** Is true if the directory was deleted, and nothing has taken its place. */
  readonly isRemoved: boolean;

  constructor(realPath: string, isRemoved: boolean) {
    super(
      'internal',
      `${realPath} is no longer the directory that was opened: it was ${isRemoved ? 'removed or moved' : 'moved or replaced'} while in use, so nothing is written there. Close the store or stop the node before you move its directory`,
    );
    this.isRemoved = isRemoved;
  }
}
