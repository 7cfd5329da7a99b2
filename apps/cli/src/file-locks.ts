/**
 * Locks the files that a command reads, changes and replaces. Otherwise two such commands at once would each drop what the other
 * wrote.
 */
import { open, readlink, realpath, rm, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { UsageError } from './errors.js';

const lockRetryMs = 20;
/** An edit takes milliseconds. A lock that stands this long was left by a command that was killed. */
const lockHeldMsMax = 10_000;
const setgidBit = 0o2000;

/**
 * Takes `FILE.lock` beside each file, where its symbolic links lead. A lock is never taken over: two commands that both found it
 * abandoned would both go on.
 *
 * @returns a function that releases the locks
 * @throws UsageError for a file that cannot be replaced without a loss
 */
export async function lockFiles(paths: readonly string[], signal: AbortSignal): Promise<() => Promise<void>> {
  const targets = await Promise.all(paths.map(replaceableTarget));
  const twice = targets.find((target, index) => targets.indexOf(target) !== index);
  if (twice !== undefined)
    throw new UsageError(`two of the files are links to ${twice}, and one would overwrite the other`);
  const held: string[] = [];
  const release = async (): Promise<void> => {
    for (const lock of held) await rm(lock, { force: true });
  };
  try {
    // All commands lock in the same order, so that two of them never wait for each other.
    for (const target of targets.sort()) held.push(await takeLock(`${target}.lock`, signal));
  } catch (error) {
    await release();
    throw error;
  }
  return release;
}

/** Returns the path that a symbolic link leads to, even if no file is there yet. */
export async function linkedFrom(path: string): Promise<string> {
  // A `..` in a link counts from the directory in which the link really lies.
  const directory = await realpath(dirname(path));
  const real = join(directory, basename(path));
  const next = await readlink(real).catch(() => undefined);
  return next === undefined ? real : linkedFrom(isAbsolute(next) ? next : `${directory}/${next}`);
}

/** Works like `stat`, but resolves to undefined if the file does not exist. */
export function statIfThere(path: string) {
  return stat(path).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return undefined;
  });
}

/**
 * Returns the file to replace, and refuses one that a rename would harm. Files are replaced by a rename, so that a running node
 * never reads half of one.
 */
async function replaceableTarget(path: string): Promise<string> {
  const known = await statIfThere(path);
  if (known?.isFile() === false) throw new UsageError(`${path} is not a regular file`);
  if (known !== undefined && known.nlink > 1) {
    throw new UsageError(
      `${path} has ${known.nlink} hard links, and the others would keep the old content; use symbolic links or copies`,
    );
  }
  const target = await linkedFrom(path);
  if (known !== undefined && !mayGiveTo(known, await inheritedGroup(dirname(target)))) {
    throw new UsageError(
      `${path} would lose its owner (user ${known.uid}, group ${known.gid}); run this as that user, or as root`,
    );
  }
  return target;
}

function mayGiveTo(
  { uid, gid }: { readonly uid: number; readonly gid: number },
  inheritedGid: number | undefined,
): boolean {
  const self = process.geteuid?.() ?? 0;
  return self === 0 || (self === uid && (gid === inheritedGid || process.getgroups!().includes(gid)));
}

/** New files get the group of their directory: always on macOS and BSD, and on Linux if the directory has the setgid bit. */
async function inheritedGroup(directory: string): Promise<number | undefined> {
  const { mode, gid } = await stat(directory);
  return process.platform !== 'linux' || (mode & setgidBit) !== 0 ? gid : undefined;
}

async function takeLock(lock: string, signal: AbortSignal): Promise<string> {
  // The wait begins anew with each holder, so any number of commands can take turns.
  for (let holder = '', waitedMs = 0; ; waitedMs += lockRetryMs) {
    try {
      await (await open(lock, 'wx')).close();
      return lock;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    const current = String((await statIfThere(lock))?.mtimeMs);
    if (current !== holder) {
      holder = current;
      waitedMs = 0;
    }
    if (waitedMs >= lockHeldMsMax)
      throw new Error(`nothing was changed, because ${lock} exists; if no other kv command runs, delete it`);
    await delay(lockRetryMs, undefined, { signal });
  }
}
