import { webcrypto } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, open, readlink, rename, rm, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { inspectDirectory, nodeFileSystem, systemTimers } from '@kv/storage';

import type { CliIo, NewFile } from './io.js';

export function systemIo(signal: AbortSignal): CliIo {
  return {
    env: process.env,
    stdin: () => process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    signal,
    nowMs: () => Date.now(),
    sleep: (delayMs, until) => delay(delayMs, undefined, { signal: until }),
    connect: (endpoints, options) => new KvClient(endpoints, options),
    inspect: (directory) =>
      inspectDirectory(directory, { fileSystem: nodeFileSystem(), timers: systemTimers() }),
    async openFile(path) {
      // Opened here, so that a missing file is told before anything else happens.
      const handle = await open(path);
      const { size } = await handle.stat();
      return { stream: createReadStream(path, { fd: handle }), bytes: size };
    },
    createFile,
    makeDirectory: (path) => mkdir(path, { recursive: true }),
    crypto: webcrypto,
  };
}

async function createFile(path: string, { isSecret } = { isSecret: false }): Promise<NewFile> {
  const known = await stat(path).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return undefined;
  });
  // A pipe or a device takes bytes as they come.
  if (known?.isFile() === false) {
    const stream = createWriteStream(path, { fd: await open(path, 'w') });
    return { stream, commit: () => Promise.resolve(), discard: () => Promise.resolve() };
  }
  const target = await linkedFrom(path);
  const partial = `${target}.partial`;
  // Made anew: one that was left behind has its own mode, or is a link.
  await rm(partial, { force: true });
  const handle = await open(partial, 'wx', isSecret ? 0o600 : 0o666);
  // A node has to read its users after root has changed them, too.
  if (known !== undefined && process.getuid?.() === 0) await handle.chown(known.uid, known.gid);
  // What only its owner could read stays so.
  if (known !== undefined) await handle.chmod(known.mode);
  return {
    stream: createWriteStream(partial, { fd: handle, flush: true }),
    async commit() {
      await rename(partial, target);
      await nodeFileSystem().syncDirectory(dirname(target));
    },
    discard: () => rm(partial, { force: true }),
  };
}

/** Where a symbolic link leads, also if nothing is there yet: the link stays. */
async function linkedFrom(path: string): Promise<string> {
  const next = await readlink(path).catch(() => undefined);
  return next === undefined ? path : linkedFrom(resolve(dirname(path), next));
}
