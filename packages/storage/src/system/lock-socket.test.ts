import { cp, lstat, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { createRecordingLogger } from '@kv/testing';

import { open } from '../embedded/open.js';
import { inspectDirectory } from '../inspect/inspect-directory.js';
import { lockDirectory, type LockPorts, systemLockPorts } from './directory-lock.adapter.js';
import { type LockSockets, systemLockSockets } from './lock-socket.adapter.js';
import { nodeFileSystem } from './node-file-system.adapter.js';
import { systemTimers } from './system-ports.adapter.js';

(process.platform === 'linux' ? describe : describe.skip)('the socket of the lock (needs Linux)', () => {
  const sockets = systemLockSockets()!;
  const token = '0123456789abcdef';
  let folder = '';
  let directory = '';

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kv-lock-'));
    directory = join(folder, 'data');
    await mkdir(directory);
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await rm(folder, { recursive: true });
  });

  const lockWith = (replaced: Partial<LockSockets>, ports: Partial<LockPorts> = {}) =>
    lockDirectory(directory, { ...systemLockPorts(), sockets: { ...sockets, ...replaced }, ...ports });
  const failing = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));
  const socketNames = async (): Promise<string[]> =>
    (await readdir(directory, { withFileTypes: true })).filter((it) => it.isSocket()).map(({ name }) => name);
  const leaveDeadSocket = async (name: string): Promise<void> =>
    (await sockets.listen(join(directory, name)))();

  /** Rewrites `LOCK` in place, so that its process id means nothing to this process. */
  async function moveOwnerToContainer(): Promise<void> {
    const path = join(directory, 'LOCK');
    const owner = JSON.parse(await readFile(path, 'utf8')) as object;
    await writeFile(path, JSON.stringify({ ...owner, pid: 2 ** 22 + 1, pidNamespace: 'pid:[1]' }));
  }

  it.each([
    ['short', 'a'],
    ['long', join(...Array.from({ length: 10 }, () => 'ü'.repeat(100)))],
  ])('keeps a second process out of a directory with a %s path, and is gone after close', async (_, name) => {
    directory = join(directory, name);
    const store = await open(directory);
    await moveOwnerToContainer();
    await expect(open(directory)).rejects.toThrow('is in use by process 4194305 of another container');
    expect(await socketNames()).toHaveLength(1);
    await store.close();
    expect(await socketNames()).toEqual([]);
    await cp(directory, join(folder, 'copy'), { recursive: true });
  });

  it('is gone after an open that fails', async () => {
    await writeFile(join(directory, 'MANIFEST'), 'of another program');
    await expect(open(directory)).rejects.toMatchObject({ code: 'corrupt' });
    expect(await readdir(directory)).toEqual(['MANIFEST']);
  });

  it('is gone after a close that finds the LOCK removed', async () => {
    const lock = await lockDirectory(directory);
    await rm(join(directory, 'LOCK'));
    await lock.release();
    expect(await readdir(directory)).toEqual([]);
  });

  it('is not opened by an inspection', async () => {
    const store = await open(directory);
    const { files } = await inspectDirectory(directory, {
      fileSystem: nodeFileSystem(),
      timers: systemTimers(),
    });
    expect(files.filter(({ role }) => role === 'lock').map(({ name }) => name)).toEqual(['LOCK']);
    await store.close();
  });

  it('keeps the directory for an owner in another container if somebody removes the socket', async () => {
    const lock = await lockDirectory(directory);
    await moveOwnerToContainer();
    await rm(join(directory, (await socketNames())[0]!));
    await expect(lockDirectory(directory)).rejects.toThrow(/may be in use by .*: remove .*LOCK if/);
    await lock.release();
  });

  it('lets a process in if the owner closes between the reading of LOCK and the connection', async () => {
    const first = await lockDirectory(directory);
    await moveOwnerToContainer();
    const second = await lockWith({ probe: (path) => first.release().then(() => sockets.probe(path)) });
    await second.release();
    expect(await readdir(directory)).toEqual([]);
  });

  it('names the new owner, and does not advise removing its LOCK, if owners change before the connection', async () => {
    let lock = await lockDirectory(directory);
    await moveOwnerToContainer();
    const probe = jest.fn(sockets.probe).mockImplementationOnce(async (path) => {
      await lock.release();
      lock = await lockDirectory(directory);
      return sockets.probe(path);
    });
    await expect(lockWith({ probe })).rejects.toThrow('already open in this process');
    await lock.release();
    expect(await readdir(directory)).toEqual([]);
  });

  it('shows that its owner is dead if the owner dies before it accepts the connection', async () => {
    const path = join(directory, `LOCK.held-${token}`);
    const close = await sockets.listen(path);
    jest.spyOn(Socket.prototype, 'connect').mockImplementationOnce(function (this: Socket) {
      this.connect(path);
      close();
      return this;
    });
    expect(await sockets.probe(path)).toBe('refusing');
  });

  it('keeps the directory for a visible, live owner whose socket seems to refuse', async () => {
    const lock = await lockDirectory(directory);
    const probe = () => Promise.resolve('refusing' as const);
    await expect(lockWith({ probe })).rejects.toThrow('already open in this process');
    await lock.release();
  });

  it('protects the half-written announcement of a process in another container', async () => {
    const close = await sockets.listen(join(directory, `LOCK.held-${token}`));
    await writeFile(join(directory, `LOCK.4194305.${token}`), '');
    const states: string[] = [];
    const lock = await lockWith({
      async probe(path) {
        // The other process is killed after the second look at it.
        if (states.length === 2) close();
        const state = await sockets.probe(path);
        states.push(state);
        return state;
      },
    });
    expect(states).toEqual(['listening', 'listening', 'refusing']);
    await lock.release();
    expect(await readdir(directory)).toEqual([]);
  });

  it('clears at close what killed processes have left, but not the socket of a live one', async () => {
    const lock = await lockDirectory(directory);
    for (const name of ['LOCK.held-1', 'LOCK.held-2.tmp', `LOCK.held-${token}`]) await leaveDeadSocket(name);
    await writeFile(join(directory, `LOCK.1.${token}`), '');
    const close = await sockets.listen(join(directory, 'LOCK.held-live'));
    await lock.release();
    close();
    expect(await readdir(directory)).toEqual(['LOCK.held-live']);
  });

  it('is made again if a closing owner has removed it before it listened', async () => {
    const listen = jest.fn(sockets.listen).mockImplementationOnce(failing('ENOENT'));
    const lock = await lockWith({ listen });
    expect((await lstat(listen.mock.calls[0]![0])).isSocket()).toBe(true);
    await lock.release();
  });

  it.each(['EPERM', 'EOPNOTSUPP'])(
    'gives way to process ids, with one warning, if the file system answers %s',
    async (code) => {
      const logger = createRecordingLogger();
      const lock = await lockWith({ listen: failing(code) }, { logger });
      await expect(lockWith({ listen: failing(code) }, { logger })).rejects.toThrow('already open');
      await expect(lockDirectory(directory)).rejects.toThrow('already open');
      expect(logger.messages('warn')).toEqual([expect.stringContaining('cannot keep other containers out')]);
      await lock.release();
    },
  );

  it('warns through process.emitWarning if it cannot be made and there is no logger', async () => {
    const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    await (await lockWith({ listen: failing('EPERM') })).release();
    expect(emitWarning.mock.calls).toEqual([
      [expect.stringContaining(directory), { code: 'KV_LOCK_WITHOUT_SOCKET', detail: 'EPERM' }],
    ]);
  });

  it.each(['ENOSPC', 'EMFILE'])('is not given up for a passing %s, which fails the open', async (code) => {
    await expect(lockWith({ listen: failing(code) })).rejects.toMatchObject({ code });
    expect(await readdir(directory)).toEqual([]);
  });
});
