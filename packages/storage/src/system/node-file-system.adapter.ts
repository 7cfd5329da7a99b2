import { constants, writev, writevSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, rename, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { performance } from 'node:perf_hooks';

import { fileErrorCode, isMissing } from '../files/file-errors.js';
import { bytesOfParts } from '../files/parts.js';
import { slowDiskMs, writtenAtOnceBytesMax, writtenAtOnceMsMax } from '../limits.js';
import type { FileSystem, Logger, ReadableFile, WritableFile } from '../ports.js';
import { lockDirectory, systemLockPorts } from './directory-lock.adapter.js';
import { GradualRemoval } from './gradual-removal.adapter.js';
import { pinDirectory, realPath } from './pinned-directory.adapter.js';
import { retryingFileSystem } from './retrying-file-system.js';
import { systemTimers } from './system-ports.adapter.js';
import { withZerosAhead } from './zeros-ahead.js';

/**
 * Returns the real file system. It retries operations that a transient error blocks, and logs that. It also
 * warns of a lock that cannot keep other containers out.
 */
export function nodeFileSystem({ logger }: { readonly logger?: Logger | undefined } = {}): FileSystem {
  const removal = new GradualRemoval();
  const direct: FileSystem = {
    async makeDirectory(directory) {
      const first = await mkdir(directory, { recursive: true });
      if (first === undefined) return;
      // Each new name is durable only once the directory that holds it is synced.
      // The synced paths stay relative, because Node remembers the old name of a renamed working directory.
      let parent = directory;
      for (let made = resolve(directory); made.length >= resolve(first).length; made = dirname(made)) {
        parent = join(parent, '..');
        await retrying.syncDirectory(parent);
      }
    },
    list: (directory) => readdir(directory),
    openForRead: async (path) => readable(await open(path, 'r')),
    create,
    rename: (from, to) => rename(from, to),
    remove: (path) => removal.remove(path),
    syncDirectory,
    async lock(directory, checkNames) {
      await checkNames?.(await readdir(directory));
      return lockDirectory(directory, { ...systemLockPorts(), logger });
    },
    pinDirectory,
    stampOf,
  };
  const retrying = retryingFileSystem(direct, { timers: systemTimers(), platform: process.platform, logger });
  return withRealPath(retrying);
}

/** A wrapper may map or match paths, so it must get them as they were given. It neither copies this method, nor inherits its effect. */
function withRealPath(fileSystem: FileSystem): FileSystem {
  function value(this: FileSystem, directory: string): Promise<string> {
    return this === fileSystem ? realPath(directory) : Promise.resolve(directory);
  }
  return Object.defineProperty(fileSystem, 'realPath', { value, configurable: true, writable: true });
}

async function stampOf(path: string): Promise<string | undefined> {
  try {
    const { ino, size, mtimeNs } = await stat(path, { bigint: true });
    return `${ino} ${size} ${mtimeNs}`;
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

function readable(handle: FileHandle): ReadableFile {
  return {
    // The size arrives as a double. As a small integer it keeps the code that uses it fast.
    size: async () => Math.trunc((await handle.stat()).size),
    read: async (into, position) => (await handle.read(into, 0, into.length, position)).bytesRead,
    close: () => handle.close(),
  };
}

/**
 * With this flag a write and its sync are one call to another thread. Outside of Linux it
 * guarantees less than a sync.
 */
const writeAndSync = process.platform === 'linux' ? constants.O_DSYNC : undefined;

async function create(path: string, { syncsWrites = false } = {}): Promise<WritableFile> {
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC;
  const isSynced = syncsWrites && writeAndSync !== undefined;
  const handle = await open(path, isSynced ? flags | writeAndSync : flags, 0o600);
  const file = writable(handle, isSynced);
  return isSynced ? withZerosAhead(file, { truncate: (bytes) => handle.truncate(bytes) }) : file;
}

function writable(handle: FileHandle, syncsWrites: boolean): WritableFile {
  let syncs = 0;
  /** Synchronous writes are allowed from this time on the monotonic clock. */
  let atOnceFromMs = 0;
  let lastWrite: Promise<number> | undefined;
  return {
    syncsWrites,
    write: async (bytes, position) => (await handle.write(bytes, 0, bytes.length, position)).bytesWritten,
    // The handle's own `writev` costs three more promises, and two typed arrays for statistics that a write never fills.
    writev: (parts, position) =>
      (lastWrite = new Promise((resolve, reject) =>
        writev(handle.fd, parts, position, (error, bytes) =>
          error === null ? resolve(bytes) : reject(error),
        ),
      )),
    writevAtOnce: (parts, position) => {
      const beganMs = performance.now();
      // A write into a file that is being synced may wait for the disk.
      if (syncsWrites || syncs > 0 || beganMs < atOnceFromMs || bytesOfParts(parts) > writtenAtOnceBytesMax) {
        return undefined;
      }
      const bytes = writevSync(handle.fd, parts, position);
      const endedMs = performance.now();
      if (endedMs - beganMs > writtenAtOnceMsMax) atOnceFromMs = endedMs + slowDiskMs;
      return bytes;
    },
    sync: async () => {
      syncs += 1;
      try {
        // fdatasync: the size counts as data, the times of the last access and change do not.
        await handle.datasync();
      } finally {
        syncs -= 1;
      }
    },
    close: async () => {
      // The handle does not know of this write, which could otherwise reach the next file that gets the descriptor.
      await lastWrite?.catch(() => undefined);
      await handle.close();
    },
  };
}

async function syncDirectory(directory: string): Promise<void> {
  // Windows can neither open a directory for syncing nor needs it.
  if (process.platform === 'win32') return;
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } catch (error) {
    if (!cannotSyncDirectories.has(fileErrorCode(error) ?? '')) throw error;
  } finally {
    await handle.close();
  }
}

/**
 * Network, FUSE and shared-folder file systems return these codes. They keep names durable in their own way.
 */
const cannotSyncDirectories: ReadonlySet<string> = new Set([
  'EINVAL',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EPERM',
  'EBADF',
  'EISDIR',
]);
