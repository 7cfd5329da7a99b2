/**
 * The kernel lock of Linux: a Unix socket in the directory, on which the owner listens. The kernel finds the
 * listener by the socket's inode, so every process that sees the directory reaches it, whatever its namespaces.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { lstat, open, rename, symlink, unlink } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';

import { fileErrorCode, isMissing, isOutOfDescriptors } from '../files/file-errors.js';
import { temporarySuffix } from '../format/file-names.js';

/** `unknown` means that the socket exists, but that this process cannot try it, as for lack of permission. */
export type SocketState = 'listening' | 'refusing' | 'missing' | 'unknown';

export interface LockSockets {
  /**
   * Listens until the returned function is called, or the calling thread ends. The socket's file stays in both
   * cases. Rejects if the file system takes no sockets.
   */
  readonly listen: (path: string) => Promise<() => void>;
  readonly probe: (path: string) => Promise<SocketState>;
}

/** @returns undefined outside of Linux, where a full backlog refuses connections just as a dead owner does */
export function systemLockSockets(): LockSockets | undefined {
  return process.platform === 'linux' ? { listen, probe } : undefined;
}

/** This is the size of `sun_path` without its final zero. Node silently cuts off a longer path. */
const socketPathBytesMax = 107;

async function listen(path: string): Promise<() => void> {
  // A socket refuses connections between bind and listen, so it gets its name only afterwards. The rename also
  // keeps Node from removing the file when the thread ends, which would remove the proof of that end.
  const unfinished = path + temporarySuffix;
  const server = createServer((connection) => connection.destroy()).unref();
  // A failed accept must not end the process. The connection has already given its answer.
  server.on('error', () => undefined);
  try {
    // Without `exclusive`, the primary of a node:cluster would listen on behalf of its worker.
    await withShortPath(unfinished, (short) =>
      once(server.listen({ path: short, exclusive: true }), 'listening'),
    );
    await rename(unfinished, path);
    // Some file systems create the socket, but cannot connect to it.
    await connectTo(path);
    return () => void server.close();
  } catch (error) {
    server.close();
    for (const name of [unfinished, path]) await unlink(name).catch(() => undefined);
    throw error;
  }
}

async function probe(path: string): Promise<SocketState> {
  try {
    // Any other kind of file would refuse the connection as well.
    if (!(await lstat(path)).isSocket()) return 'missing';
    await connectTo(path).catch((error: unknown) => {
      if (fileErrorCode(error) !== 'ECONNRESET') throw error;
      // A dying owner resets the connections that it has not accepted, and then its socket refuses.
      return connectTo(path);
    });
    return 'listening';
  } catch (error) {
    if (isOutOfDescriptors(error)) throw error;
    if (isMissing(error)) return 'missing';
    const code = fileErrorCode(error);
    if (code === 'ECONNREFUSED') return 'refusing';
    // A frozen owner accepts nothing, so its backlog fills up.
    return code === 'EAGAIN' ? 'listening' : 'unknown';
  }
}

function connectTo(path: string): Promise<void> {
  return withShortPath(path, async (short) => {
    const connection = connect({ path: short });
    await once(connection, 'connect').finally(() => connection.destroy());
  });
}

/** Calls `use` with a path to the same file that fits into the address of a socket. */
async function withShortPath<Result>(path: string, use: (short: string) => Promise<Result>): Promise<Result> {
  const fits = (candidate: string): boolean => Buffer.byteLength(candidate) <= socketPathBytesMax;
  const absolute = resolve(path);
  if (fits(absolute)) return use(absolute);

  const directory = await open(dirname(absolute), 'r');
  try {
    const byDescriptor = `/proc/self/fd/${directory.fd}`;
    if (existsSync(byDescriptor)) return await use(join(byDescriptor, basename(path)));
  } finally {
    await directory.close();
  }

  // A sandbox hides /proc. The error has no code, because one such as ENOENT would be taken for the socket's.
  const link = join(tmpdir(), `kv-${randomBytes(8).toString('hex')}`);
  const byLink = join(link, basename(path));
  const isLinked =
    fits(byLink) &&
    (await symlink(dirname(absolute), link).then(
      () => true,
      () => false,
    ));
  if (!isLinked)
    throw new Error(
      `${path} is too long for a socket, and neither /proc nor ${tmpdir()} offers a shorter path`,
    );
  return use(byLink).finally(() => unlink(link).catch(() => undefined));
}
