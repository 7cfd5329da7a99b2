import { randomBytes, randomInt } from 'node:crypto';
import { type FileHandle, open, readdir, rename, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';

import { KvError } from '@kv/errors';

import {
  directoryLocked,
  isDiskFull,
  isMissing,
  isOutOfDescriptors,
  isSystemError,
} from '../files/file-errors.js';
import { kernelLockPrefix } from '../format/file-names.js';
import { refuseLevelDb } from '../format/leveldb-directory.js';
import type { DirectoryLock, Logger } from '../ports.js';
import {
  isKernelLockHeld,
  type OpenLocked,
  systemOpenLocked,
  takeKernelLock,
} from './kernel-lock.adapter.js';
import { type LockSockets, systemLockSockets } from './lock-socket.adapter.js';
import { pinDirectory, realPath } from './pinned-directory.adapter.js';
import {
  type Liveness,
  linuxBoot,
  livenessOf,
  type OwnerIdentity,
  ownIdentity,
  type ProcessPorts,
  sharesProcessIds,
  systemProcesses,
} from './process-identity.adapter.js';
import { pause } from './system-ports.adapter.js';
import { warnUser } from './warn-user.adapter.js';

export interface LockPorts extends ProcessPorts {
  readonly openLocked: OpenLocked | undefined;
  readonly sockets?: LockSockets | undefined;
  /** Without a logger, a warning goes to `process.emitWarning`. */
  readonly logger?: Logger | undefined;
}

export function systemLockPorts(): LockPorts {
  return { ...systemProcesses(), openLocked: systemOpenLocked(), sockets: systemLockSockets() };
}

/**
 * One process per directory, without flock(2), which Node does not have.
 *
 * The owner is recorded in `LOCK`, with the start time of its process and thread, so that
 * neither its death nor the later use of its process id by another blocks anybody. What is hard
 * is to remove the `LOCK` of a dead owner: of two processes that found it dead, the slower
 * might remove the lock that the faster has just taken. So a process that wants the lock first
 * announces itself with a file of its own, `LOCK.<pid>.<random>`, and then looks who else did.
 * If another live process did, it withdraws and tries again after a random while. Of two that
 * announce themselves at the same time, at least one sees the other, so never more than one is
 * past this point; only there may an announcement become `LOCK`, in place of a dead owner's.
 *
 * A process id means nothing in another container. So before it announces itself, a process also takes a
 * kernel lock named `LOCK.held-<random>`, which shows whether it lives: a listening socket on Linux, and a
 * locked file on macOS and Windows. No name is used twice, so nobody has to replace a dead owner's kernel
 * lock. An owner that is not known to be dead keeps the directory.
 *
 * The lock does not hold between machines that share a directory.
 */
export async function lockDirectory(directory: string, ports = systemLockPorts()): Promise<DirectoryLock> {
  // LevelDB has a `LOCK` too. Even reading that file would free the lock of a database that this process has open.
  refuseLevelDb(directory, await readdir(directory));
  const identity = await ownIdentity(ports);
  const token = randomBytes(8).toString('hex');
  const heldPath = kernelLockPath(directory, token);
  const pinned = await pinDirectory(await realPath(directory));
  let unlock: (() => void) | undefined;
  try {
    unlock = ports.openLocked && takeKernelLock(heldPath, ports.openLocked);
    const owner: Owner = { ...identity, token, hasKernelLock: unlock !== undefined };
    const socket = ports.sockets && (await listenIfPossible(heldPath, ports.sockets));
    unlock ??= socket?.close;
    await contend({ directory, owner: { ...owner, hasSocket: socket?.close !== undefined }, ports });
    if (socket?.failure !== undefined) warnOfNoSocket(directory, socket.failure, ports);
  } catch (error) {
    unlock?.();
    pinned.release();
    await withdraw(announcementPath(directory, token), token);
    throw error;
  }
  let isReleased = false;
  return {
    async release() {
      // A second release must not close a descriptor whose number has been reused.
      if (isReleased) return;
      isReleased = true;
      // The directory may have been moved, and the files at its old path are then somebody else's.
      const place = await pinned.locate();
      // Removing the lock takes a descriptor, and the process may have no other. But a path in /proc needs the pin.
      if (place?.startsWith('/proc/') !== true) pinned.release();
      const isFree = place !== undefined && (await removeOwnLock(place, token, ports));
      unlock?.();
      // If `LOCK` stays, the free kernel lock shows the next process that its owner has left.
      if (isFree) await remove(kernelLockPath(place, token));
      pinned.release();
    },
  };
}

interface Owner extends OwnerIdentity {
  /** Tells two locks of one process apart. */
  readonly token: string;
  /** The owner holds the locked file of macOS and Windows. */
  readonly hasKernelLock: boolean;
  /** The owner made a socket beside this very file, and since the last boot. This is false for a copy of the file. */
  readonly hasSocket?: boolean;
}

interface Contender {
  readonly directory: string;
  readonly owner: Owner;
  readonly ports: LockPorts;
}

const lockName = 'LOCK';
const announcementName = /^LOCK\.(\d+)\.([0-9a-f]{16})$/;
const attemptsMax = 200;
const pausePerTryMax = 10;
const listenAttemptsMax = 3;

async function listenIfPossible(
  path: string,
  sockets: LockSockets,
): Promise<{ readonly close?: () => void; readonly failure?: Error }> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return { close: await sockets.listen(path) };
    } catch (error) {
      // These shortages pass, so they are no reason to do without the socket for as long as the store is open.
      if (isOutOfDescriptors(error) || isDiskFull(error)) throw error;
      // An owner that is closing may have taken the unfinished socket for a dead one, and removed it.
      if (!isMissing(error) || attempt === listenAttemptsMax) return { failure: error as Error };
    }
  }
}

function warnOfNoSocket(directory: string, failure: Error, { logger }: LockPorts): void {
  const message = `the lock of ${directory} cannot keep other containers out, because no socket can be made there: never let two containers use this directory at once, or move it to a local file system`;
  warnUser(logger, message, { code: 'KV_LOCK_WITHOUT_SOCKET', cause: failure });
}

async function contend(contender: Contender): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const beganMs = performance.now();
    const rival = await tryLock(contender);
    if (rival === undefined) return;
    if (attempt === attemptsMax) {
      throw directoryLocked(
        `${contender.directory} is in use by other processes that are opening it: remove ${rival} if none is`,
      );
    }
    // On a busy machine tries take longer than a fixed pause, and contenders would meet each other again and again.
    await pause(randomInt(1, 40 + Math.ceil((performance.now() - beganMs) * pausePerTryMax)));
  }
}

/** @returns the path of a rival's announcement, or undefined once the lock is taken */
async function tryLock(contender: Contender): Promise<string | undefined> {
  const { directory, owner } = contender;
  const announcement = announcementPath(directory, owner.token);
  // Processes that wait for a live owner would otherwise obstruct each other with their announcements.
  await deadOwnerOf(contender);
  try {
    // Write it inside the `try`: an announcement that a full disk left empty would block this
    // process's next attempt.
    await announce(announcement, contender);
    const rival = await findRival(contender);
    if (rival !== undefined) return rival;
    const present = await deadOwnerOf(contender);
    // The announcement's content is already on the disk, so a LOCK is never half written.
    await rename(announcement, join(directory, lockName));
    if (present !== undefined) await remove(kernelLockPath(directory, present.token));
    return undefined;
  } finally {
    await remove(announcement);
  }
}

/** Returns the owner that `LOCK` names, if there is one. @throws KvError `unavailable` unless it is dead */
async function deadOwnerOf(contender: Contender): Promise<Owner | undefined> {
  const path = join(contender.directory, lockName);
  let present = await readOwner(path, contender.ports);
  while (present !== undefined) {
    const liveness = await livenessOfOwner(present, contender);
    if (liveness === 'dead') break;
    // The owner may have closed or been replaced meanwhile, which removes its socket. Then its successor counts.
    const latest = await readOwner(path, contender.ports);
    if (latest?.token === present.token) throw refusalOf(present, liveness, contender);
    present = latest;
  }
  return present;
}

async function announce(path: string, { owner: { hasSocket, ...owner }, ports }: Contender): Promise<void> {
  const file = await open(path, 'w', 0o600);
  try {
    const socketBeside = hasSocket === true ? await fileIdOf(file, ports) : undefined;
    await file.writeFile(JSON.stringify({ ...owner, socketBeside }));
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Returns an id that survives a rename, but neither a copy nor a reboot. Inode numbers alone are reused. */
async function fileIdOf(file: FileHandle, ports: LockPorts): Promise<string> {
  const { ino, birthtimeNs } = await file.stat({ bigint: true });
  return `${await linuxBoot(ports)} ${ino} ${birthtimeNs}`;
}

async function findRival(contender: Contender): Promise<string | undefined> {
  const { directory, owner, ports } = contender;
  for (const name of await readdir(directory)) {
    const [, pid, token] = announcementName.exec(name) ?? [];
    if (token === undefined || token === owner.token) continue;
    const path = join(directory, name);
    // An unreadable announcement is being written, or was when its process died. Its name tells whose it is.
    const named: Owner = { pid: Number(pid), startedAt: '', token, hasKernelLock: false };
    const other = await readOwner(path, ports).catch(() => named);
    if (other === undefined) continue;
    if ((await livenessOfOwner(other, contender)) !== 'dead') return path;
    await withdraw(path, token);
  }
  return undefined;
}

function refusalOf(present: Owner, liveness: 'alive' | 'unknown', { directory, owner }: Contender): KvError {
  // The main processes of two containers both have the id 1.
  const isForeign = sharesProcessIds(present, owner) === false;
  const isThisProcess = !isForeign && present.pid === owner.pid && present.startedAt === owner.startedAt;
  const holder = isThisProcess
    ? 'this process'
    : `process ${present.pid}${isForeign ? ' of another container or pid namespace' : ''}`;
  switch (liveness) {
    case 'alive':
      return directoryLocked(
        isThisProcess
          ? `${directory} is already open in this process: use that store, or close it first`
          : `${directory} is in use by ${holder}`,
      );
    case 'unknown':
      return directoryLocked(
        `${directory} may be in use by ${holder}, which the system cannot confirm: remove ${join(directory, lockName)} if no process has the directory open`,
      );
  }
}

async function livenessOfOwner(other: Owner, { directory, owner, ports }: Contender): Promise<Liveness> {
  // A free kernel lock proves nothing unless such locks work for both processes.
  if (other.hasKernelLock && owner.hasKernelLock && ports.openLocked !== undefined) {
    const isHeld = isKernelLockHeld(kernelLockPath(directory, other.token), ports.openLocked);
    if (isHeld !== undefined) return isHeld ? 'alive' : 'dead';
  }
  const isVisible = sharesProcessIds(other, owner) === true;
  switch ((await ports.sockets?.probe(kernelLockPath(directory, other.token))) ?? 'missing') {
    case 'listening':
      return 'alive';
    case 'unknown':
      return 'unknown';
    case 'refusing':
      // A live owner's socket refuses too, if only one of the two processes sees it through an overlay.
      return other.hasSocket && isVisible && (await livenessOf(other, ports)) === 'alive' ? 'alive' : 'dead';
    case 'missing':
      // If somebody has removed the socket, nothing shows whether an owner in another container lives.
      return other.hasSocket && !isVisible ? 'unknown' : livenessOf(other, ports);
  }
}

function announcementPath(directory: string, token: string): string {
  return join(directory, `${lockName}.${process.pid}.${token}`);
}

/** The token may come from a file, so it is escaped and cannot name a path outside the directory. */
function kernelLockPath(directory: string, token: string): string {
  return join(directory, kernelLockPrefix + encodeURIComponent(token));
}

/** @returns undefined if there is no such file */
async function readOwner(path: string, ports: LockPorts): Promise<Owner | undefined> {
  let file: FileHandle | undefined;
  let text: string;
  let owner: Owner | undefined;
  try {
    file = await open(path, 'r');
    text = await file.readFile('utf8');
    owner = parseOwner(text, ports.sockets && (await fileIdOf(file, ports)));
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  } finally {
    await file?.close();
  }
  if (owner !== undefined) return owner;
  throw new KvError(
    'corrupt',
    isRestOfOurs(text)
      ? `${path} is damaged and does not say which process has the directory: remove it if none has`
      : `${path} is not a lock of this store: the directory belongs to another program. If it does hold a store, and no process has that open, remove the file`,
  );
}

/** Returns whether the text is an empty or truncated lock of this store. */
function isRestOfOurs(text: string): boolean {
  const begin = '{"pid":';
  return text.startsWith(begin) || begin.startsWith(text.replaceAll('\0', ''));
}

function parseOwner(text: string, fileId: string | undefined): Owner | undefined {
  try {
    const owner = JSON.parse(text) as Partial<Owner & { socketBeside: string }> | null;
    const { pid, startedAt = '', token, thread, pidNamespace, hasKernelLock, socketBeside } = owner ?? {};
    if (!Number.isSafeInteger(pid) || typeof startedAt !== 'string' || typeof token !== 'string')
      return undefined;
    const hasSocket = fileId !== undefined && socketBeside === fileId;
    return {
      pid: pid!,
      startedAt,
      token,
      thread,
      pidNamespace,
      hasKernelLock: hasKernelLock === true,
      hasSocket,
    };
  } catch {
    return undefined;
  }
}

/** @returns false if `LOCK` stays and may still name this owner */
async function removeOwnLock(directory: string, token: string, ports: LockPorts): Promise<boolean> {
  const path = join(directory, lockName);
  try {
    if ((await readOwner(path, ports))?.token !== token) return true;
  } catch (error) {
    // Without a descriptor the file cannot be checked. Leaving it would lock the directory until this process ends.
    if (!isOutOfDescriptors(error)) return !isSystemError(error);
  }
  if (ports.sockets !== undefined) await removeDeadSockets(directory, ports.sockets).catch(() => undefined);
  return remove(path);
}

/**
 * Removes the sockets of processes that were killed while they opened the directory, or whose `LOCK` an older
 * release has replaced. `fs.cp` would throw on them.
 */
async function removeDeadSockets(directory: string, sockets: LockSockets): Promise<void> {
  for (const name of await readdir(directory)) {
    const path = join(directory, name);
    if (!name.startsWith(kernelLockPrefix) || (await sockets.probe(path)) !== 'refusing') continue;
    // The announcement goes first, because only the socket shows that its process is dead.
    const token = name.slice(kernelLockPrefix.length);
    const announcement = (await readdir(directory)).find(
      (other) => announcementName.exec(other)?.[2] === token,
    );
    await (announcement === undefined ? remove(path) : withdraw(join(directory, announcement), token));
  }
}

/** Removes an announcement. If it has to stay, so does the free kernel lock that shows that its owner has left. */
async function withdraw(path: string, token: string): Promise<void> {
  if (await remove(path)) await remove(kernelLockPath(dirname(path), token));
}

/** @returns whether the file is gone */
function remove(path: string): Promise<boolean> {
  return unlink(path).then(() => true, isMissing);
}
