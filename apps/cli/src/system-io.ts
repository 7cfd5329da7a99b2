import { randomBytes, webcrypto } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, open, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

import { systemImportIo } from '@kv/cli-core';
import { inspectDirectory, nodeFileSystem, systemTimers } from '@kv/storage';

import { descriptorOf, isSameFile } from './descriptors.js';
import { linkedFrom, lockFiles, statIfThere } from './file-locks.js';
import type { CliIo, NewFile } from './io.js';
import { syncingStream } from './syncing-stream.js';

/** Each read or write of a file is a trip to another thread, so they are larger than by default. */
const fileBufferBytes = 256 * 1024;

export function systemIo(signal: AbortSignal): CliIo {
  return {
    ...systemImportIo(signal),
    stdin: () => process.stdin,
    inspect: (directory) =>
      inspectDirectory(directory, { fileSystem: nodeFileSystem(), timers: systemTimers() }),
    async openFile(path) {
      // The file is opened here, so that a missing file is reported before anything else happens.
      const handle = await open(path);
      const stats = await handle.stat();
      return {
        stream: createReadStream(path, { fd: handle, highWaterMark: fileBufferBytes }),
        bytes: stats.isFile() ? stats.size : 0,
      };
    },
    isSameFile,
    createFile,
    lockFiles: (paths) => lockFiles(paths, signal),
    makeDirectory: (path) => mkdir(path, { recursive: true }),
    crypto: webcrypto,
  };
}

async function createFile(path: string, { isSecret } = { isSecret: false }): Promise<NewFile> {
  const known = await statIfThere(path);
  // The caller has opened this file, perhaps to append to it, and would not see one that replaced it. A socket cannot be opened again.
  const fd = known?.isFile() === true || known?.isSocket() === true ? await descriptorOf(path) : undefined;
  // Pipes, devices and open descriptors are written directly, without a rename.
  if (fd !== undefined || known?.isFile() === false) {
    const stream = createWriteStream(path, { fd: fd ?? (await open(path, 'w')) });
    return { stream, commit: () => Promise.resolve(), discard: () => Promise.resolve() };
  }
  const target = await linkedFrom(path);
  // The partial file has a random name. With a shared name, a command could commit what another has half written.
  const partial = `${target}.${randomBytes(4).toString('hex')}.partial`;
  const handle = await open(partial, 'wx', isSecret || known !== undefined ? 0o600 : 0o666);
  if (known !== undefined) {
    // The owner and mode are kept, because a node must still read its users after root has changed them. Where the owner must stay,
    // `lockFiles` has checked that it can.
    await handle.chown(known.uid, known.gid).catch(() => undefined);
    await handle.chmod(known.mode);
  }
  return {
    stream: syncingStream(handle, fileBufferBytes),
    async commit() {
      await nodeFileSystem().rename(partial, target);
      await nodeFileSystem().syncDirectory(dirname(target));
    },
    discard: () => rm(partial, { force: true }),
  };
}
