import { randomBytes, randomInt } from 'node:crypto';
import { open, readdir, readFile, rename, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';

import { KvError } from '@kv/errors';

import { fileErrorCode } from './file-errors.js';
import type { DirectoryLock } from '../ports.js';
import { identityOf, isAlive, type OwnerIdentity, ownIdentity } from './process-identity.adapter.js';
import { pause } from './system-ports.adapter.js';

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
 * It does not hold between machines, or containers with process ids of their own, that share a directory.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const owner: Owner = { ...(await ownIdentity()), token: randomBytes(8).toString('hex') };
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const beganMs = performance.now();
    if (await tryLock(directory, owner)) return { release: () => release(directory, owner) };
    // On a busy machine tries take longer than a fixed pause, and contenders would meet each other again and again.
    await pause(randomInt(1, 40 + Math.ceil((performance.now() - beganMs) * pausePerTryMax)));
  }
  throw locked(directory, 'other processes that are opening it');
}

interface Owner extends OwnerIdentity {
  /** Tells two locks of one process apart. */
  readonly token: string;
}

const lockName = 'LOCK';
const attemptsMax = 200;
const pausePerTryMax = 10;

/** @returns false if others are trying, too */
async function tryLock(directory: string, owner: Owner): Promise<boolean> {
  const announcement = join(directory, `${lockName}.${owner.pid}.${owner.token}`);
  try {
    // Write it inside the `try`: an announcement that a full disk left empty would block this
    // process's next attempt.
    await writeDurably(announcement, JSON.stringify(owner));
    if (await othersAnnounced(directory, owner)) return false;
    const path = join(directory, lockName);
    const present = await readOwner(path);
    if (present !== undefined) {
      if (await isAlive(present)) throw locked(directory, `process ${present.pid}`);
    }
    // The announcement's content is already on the disk, so a LOCK is never half written.
    await rename(announcement, path);
    return true;
  } finally {
    await unlink(announcement).catch(() => undefined);
  }
}

async function othersAnnounced(directory: string, owner: Owner): Promise<boolean> {
  for (const name of await readdir(directory)) {
    const match = /^LOCK\.(\d+)\.([0-9a-f]{16})$/.exec(name);
    if (match === null || match[2] === owner.token) continue;
    const path = join(directory, name);
    const other = await readOwner(path).catch(() => null);
    if (other === undefined) continue;
    // An unreadable announcement is being written, or was when its process died. Its name tells whose it is.
    const alive = other === null ? (await identityOf(Number(match[1]))) !== undefined : await isAlive(other);
    if (alive) return true;
    await unlink(path).catch(() => undefined);
  }
  return false;
}

/** @returns undefined if there is no such file */
async function readOwner(path: string): Promise<Owner | undefined> {
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if (fileErrorCode(error) === 'ENOENT') return undefined;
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
    const { pid, startedAt, token, thread } = owner ?? {};
    if (!Number.isSafeInteger(pid) || typeof startedAt !== 'string' || typeof token !== 'string')
      return undefined;
    return { pid: pid!, startedAt, token, thread };
  } catch {
    return undefined;
  }
}

async function release(directory: string, owner: Owner): Promise<void> {
  const path = join(directory, lockName);
  const present = await readOwner(path).catch(() => undefined);
  if (present?.token === owner.token) await unlink(path).catch(() => undefined);
}

async function writeDurably(path: string, text: string): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

function locked(directory: string, by: string): KvError {
  return new KvError('unavailable', `${directory} is in use by ${by}`);
}
