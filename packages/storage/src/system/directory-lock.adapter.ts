import { randomBytes, randomInt } from 'node:crypto';
import { open, readdir, readFile, rename, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';

import { KvError } from '@kv/errors';

import { isMissing, isOutOfDescriptors } from './file-errors.js';
import {
  isKernelLockHeld,
  type OpenLocked,
  systemOpenLocked,
  takeKernelLock,
} from './kernel-lock.adapter.js';
import type { DirectoryLock } from '../ports.js';
import {
  type Liveness,
  livenessOf,
  type OwnerIdentity,
  ownIdentity,
  type ProcessPorts,
  systemProcesses,
} from './process-identity.adapter.js';
import { kernelLockPrefix } from '../recovery/file-names.js';
import { pause } from './system-ports.adapter.js';

export interface LockPorts extends ProcessPorts {
  readonly openLocked: OpenLocked | undefined;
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
 * On macOS and Windows the owner also holds a kernel lock on `LOCK.held-<random>`, which shows whether it
 * lives. That is a file of its own, because older releases must be able to read `LOCK`. An owner that
 * is not known to be dead keeps the directory.
 *
 * It does not hold between machines, or containers with process ids of their own, that share a directory.
 */
export async function lockDirectory(
  directory: string,
  ports: LockPorts = { ...systemProcesses(), openLocked: systemOpenLocked() },
): Promise<DirectoryLock> {
  const identity = await ownIdentity(ports);
  const token = randomBytes(8).toString('hex');
  let unlock: (() => void) | undefined;
  try {
    unlock = ports.openLocked && takeKernelLock(kernelLockPath(directory, token), ports.openLocked);
    const owner: Owner = { ...identity, token, hasKernelLock: unlock !== undefined };
    await contend({ directory, owner, ports });
  } catch (error) {
    unlock?.();
    await withdraw(announcementPath(directory, token), token);
    throw error;
  }
  let isReleased = false;
  return {
    async release() {
      // A second release must not close a descriptor whose number has been reused.
      if (isReleased) return;
      isReleased = true;
      const isRemoved = await removeOwnLock(directory, token);
      unlock?.();
      // If `LOCK` stays, the free kernel lock shows the next process that its owner has left.
      if (isRemoved) await remove(kernelLockPath(directory, token));
    },
  };
}

interface Owner extends OwnerIdentity {
  /** Tells two locks of one process apart. */
  readonly token: string;
  readonly hasKernelLock: boolean;
}

interface Contender {
  readonly directory: string;
  readonly owner: Owner;
  readonly ports: LockPorts;
}

const lockName = 'LOCK';
const attemptsMax = 200;
const pausePerTryMax = 10;

async function contend(contender: Contender): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const beganMs = performance.now();
    const rival = await tryLock(contender);
    if (rival === undefined) return;
    if (attempt === attemptsMax) {
      throw new KvError(
        'unavailable',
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
  try {
    // Write it inside the `try`: an announcement that a full disk left empty would block this
    // process's next attempt.
    await writeDurably(announcement, formatOwner(contender));
    const rival = await findRival(contender);
    if (rival !== undefined) return rival;
    const path = join(directory, lockName);
    const present = await readOwner(path);
    if (present !== undefined) await refuseUnlessDead(present, contender);
    // The announcement's content is already on the disk, so a LOCK is never half written.
    await rename(announcement, path);
    if (present !== undefined) await remove(kernelLockPath(directory, present.token));
    return undefined;
  } finally {
    await remove(announcement);
  }
}

/**
 * Outside of Windows, older releases take an empty start time for that of a dead process. So it is left
 * out, which makes them refuse the directory.
 */
function formatOwner({ owner, ports }: Contender): string {
  const isLeftOut = owner.startedAt === '' && ports.platform !== 'win32';
  return JSON.stringify(isLeftOut ? { ...owner, startedAt: undefined } : owner);
}

async function findRival(contender: Contender): Promise<string | undefined> {
  const { directory, owner } = contender;
  for (const name of await readdir(directory)) {
    const [, pid, token] = /^LOCK\.(\d+)\.([0-9a-f]{16})$/.exec(name) ?? [];
    if (token === undefined || token === owner.token) continue;
    const path = join(directory, name);
    // An unreadable announcement is being written, or was when its process died. Its name tells whose it is.
    const named: Owner = { pid: Number(pid), startedAt: '', token, hasKernelLock: false };
    const other = await readOwner(path).catch(() => named);
    if (other === undefined) continue;
    if ((await livenessOfOwner(other, contender)) !== 'dead') return path;
    await withdraw(path, token);
  }
  return undefined;
}

async function refuseUnlessDead(present: Owner, contender: Contender): Promise<void> {
  const { directory, owner } = contender;
  switch (await livenessOfOwner(present, contender)) {
    case 'dead':
      return;
    case 'alive':
      throw new KvError(
        'unavailable',
        present.pid === owner.pid
          ? `${directory} is already open in this process: use that store, or close it first`
          : `${directory} is in use by process ${present.pid}`,
      );
    case 'unknown': {
      const holder = present.pid === owner.pid ? 'this process' : `process ${present.pid}`;
      throw new KvError(
        'unavailable',
        `${directory} may be in use by ${holder}, which the system cannot confirm: remove ${join(directory, lockName)} if no process has the directory open`,
      );
    }
  }
}

async function livenessOfOwner(other: Owner, { directory, owner, ports }: Contender): Promise<Liveness> {
  // A free kernel lock proves nothing unless such locks work for both processes.
  if (other.hasKernelLock && owner.hasKernelLock && ports.openLocked !== undefined) {
    const isHeld = isKernelLockHeld(kernelLockPath(directory, other.token), ports.openLocked);
    if (isHeld !== undefined) return isHeld ? 'alive' : 'dead';
  }
  return livenessOf(other, ports);
}

function announcementPath(directory: string, token: string): string {
  return join(directory, `${lockName}.${process.pid}.${token}`);
}

/** The token may come from a file, so it is escaped and cannot name a path outside the directory. */
function kernelLockPath(directory: string, token: string): string {
  return join(directory, kernelLockPrefix + encodeURIComponent(token));
}

/** @returns undefined if there is no such file */
async function readOwner(path: string): Promise<Owner | undefined> {
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
  const owner = parseOwner(text);
  if (owner !== undefined) return owner;
  throw new KvError(
    'corrupt',
    isRestOfOurs(text)
      ? `${path} is damaged and does not say which process has the directory: remove it if none has`
      : `${path} is not a lock of this store: the directory belongs to another program`,
  );
}

/** Returns whether the text is an empty or truncated lock of this store. */
function isRestOfOurs(text: string): boolean {
  const begin = '{"pid":';
  return text.startsWith(begin) || begin.startsWith(text.replaceAll('\0', ''));
}

function parseOwner(text: string): Owner | undefined {
  try {
    const owner = JSON.parse(text) as Partial<Owner> | null;
    const { pid, startedAt = '', token, thread, hasKernelLock } = owner ?? {};
    if (!Number.isSafeInteger(pid) || typeof startedAt !== 'string' || typeof token !== 'string')
      return undefined;
    return { pid: pid!, startedAt, token, thread, hasKernelLock: hasKernelLock === true };
  } catch {
    return undefined;
  }
}

async function removeOwnLock(directory: string, token: string): Promise<boolean> {
  const path = join(directory, lockName);
  // Without a descriptor the file cannot be checked. Leaving it would lock the directory until this process ends.
  const isOwn = await readOwner(path).then((present) => present?.token === token, isOutOfDescriptors);
  return isOwn && remove(path);
}

/** Removes an announcement. If it has to stay, so does the free kernel lock that shows that its owner has left. */
async function withdraw(path: string, token: string): Promise<void> {
  if (await remove(path)) await remove(kernelLockPath(dirname(path), token));
}

/** @returns whether the file is gone */
function remove(path: string): Promise<boolean> {
  return unlink(path).then(() => true, isMissing);
}

async function writeDurably(path: string, text: string): Promise<void> {
  const file = await open(path, 'w', 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}
