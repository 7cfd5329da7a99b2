import { type DelayTimers, sleep } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { fileErrorCode, isOutOfDescriptors } from '../files/file-errors.js';
import { blockedFileMsMax, blockedFilePauseMsMax } from '../limits.js';
import type { FileSystem, Logger } from '../ports.js';

export interface RetryPorts {
  /** Callers await the retries, so these timers must keep the process alive. */
  readonly timers: DelayTimers;
  /** The value of `process.platform`, which decides what an error code means. */
  readonly platform: string;
  readonly logger?: Logger | undefined;
}

/**
 * Retries the operations that a transient error has blocked before they changed anything. After
 * `blockedFileMsMax` they reject with the KvError `unavailable`, which does not count as a failed disk.
 *
 * Writes and syncs of an open file are never retried, because their failure may have lost data.
 */
export function retryingFileSystem(fileSystem: FileSystem, ports: RetryPorts): FileSystem {
  const isTransient = (error: unknown): boolean =>
    isOutOfDescriptors(error) || (ports.platform === 'win32' && heldCodes.has(fileErrorCode(error) ?? ''));
  // Taking the lock creates the first file, so a refusal of that is a missing permission.
  const isTransientAtLock = (error: unknown): boolean => isTransient(error) && !isDeniedOpen(error);

  async function retried<Result>(
    path: string,
    operation: () => Promise<Result>,
    mayRetry = isTransient,
  ): Promise<Result> {
    for (let waitedMs = 0; ;) {
      try {
        return await operation();
      } catch (error) {
        if (!mayRetry(error)) throw error;
        if (waitedMs >= blockedFileMsMax) throw blocked(path, error);
        if (waitedMs === 0) ports.logger?.warn({ err: error }, 'a file operation is blocked, and is retried');
      }
      const pauseMs = Math.min(waitedMs + 1, blockedFilePauseMsMax);
      await sleep(ports.timers, pauseMs);
      waitedMs += pauseMs;
    }
  }

  const pin = fileSystem.pinDirectory?.bind(fileSystem);
  const stampOf = fileSystem.stampOf?.bind(fileSystem);
  return {
    // A second call would find the directory, and skip the sync that the first one has missed.
    makeDirectory: (path) => fileSystem.makeDirectory(path),
    list: (path) => retried(path, () => fileSystem.list(path)),
    openForRead: (path) => retried(path, () => fileSystem.openForRead(path)),
    create: (path, options) => retried(path, () => fileSystem.create(path, options)),
    rename: (from, to) => retried(to, () => fileSystem.rename(from, to)),
    remove: (path) => retried(path, () => fileSystem.remove(path)),
    // Without a descriptor the directory was not opened, so no sync has failed.
    syncDirectory: (path) => retried(path, () => fileSystem.syncDirectory(path), isOutOfDescriptors),
    lock: (path, checkNames) => retried(path, () => fileSystem.lock(path, checkNames), isTransientAtLock),
    pinDirectory: pin && ((path) => retried(path, () => pin(path))),
    stampOf: stampOf && ((path) => retried(path, () => stampOf(path))),
  };
}

/** Windows returns these codes while another program has a file open. */
const heldCodes: ReadonlySet<string> = new Set(['EPERM', 'EBUSY', 'EACCES']);

function isDeniedOpen(error: unknown): boolean {
  const { syscall, code } = error as NodeJS.ErrnoException;
  return syscall === 'open' && (code === 'EPERM' || code === 'EACCES');
}

function blocked(path: string, cause: unknown): KvError {
  const advice = isOutOfDescriptors(cause)
    ? 'too many files are open, so close some or raise the limit (ulimit -n)'
    : 'check its permissions, and whether another program, such as a virus scanner, keeps it open';
  return new KvError('unavailable', `${path} is blocked (${fileErrorCode(cause)}): ${advice}`, {
    outcome: 'unknown',
    cause,
  });
}
