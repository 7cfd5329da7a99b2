import { closeSync, constants, openSync } from 'node:fs';

import { fileErrorCode, isOutOfDescriptors } from '../files/file-errors.js';

/** Opens a file with a lock that the kernel frees when its holder ends. Returns the function that closes it. */
export type OpenLocked = (path: string, options: { readonly create: boolean }) => () => void;

/** These are the values of libuv's `UV_FS_O_EXLOCK`, which Node passes on but does not export. */
const lockFlags: Partial<Record<NodeJS.Platform, number>> = {
  darwin: 0x20 | constants.O_NONBLOCK,
  win32: 0x1000_0000,
};

/** @returns undefined on a system that has no such lock */
export function systemOpenLocked(): OpenLocked | undefined {
  const flags = lockFlags[process.platform];
  if (flags === undefined) return undefined;
  return (path, { create }) => {
    // The garbage collector would close a FileHandle. A plain descriptor lasts until its thread ends.
    const descriptor = openSync(path, flags | constants.O_RDWR | (create ? constants.O_CREAT : 0), 0o600);
    return () => closeSync(descriptor);
  };
}

/** @returns the function that frees the lock, or undefined if the file system refuses or ignores locks */
export function takeKernelLock(path: string, openLocked: OpenLocked): (() => void) | undefined {
  let close: (() => void) | undefined;
  let works = false;
  try {
    close = openLocked(path, { create: true });
    works = isKernelLockHeld(path, openLocked) === true;
  } catch (error) {
    if (isOutOfDescriptors(error)) throw error;
  } finally {
    if (!works) close?.();
  }
  return works ? close : undefined;
}

/** @returns undefined if the file is missing or cannot be opened for another reason */
export function isKernelLockHeld(path: string, openLocked: OpenLocked): boolean | undefined {
  try {
    openLocked(path, { create: false })();
    return false;
  } catch (error) {
    if (isOutOfDescriptors(error)) throw error;
    const code = fileErrorCode(error);
    return code === 'EAGAIN' || code === 'EBUSY' ? true : undefined;
  }
}
