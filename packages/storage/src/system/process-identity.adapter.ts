import { execFile } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';

/** Identifies a process uniquely: its id may be reused after its death, but not with the same start time. */
export interface ProcessIdentity {
  readonly pid: number;
  /**
   * On Linux this is the boot id and the start time in clock ticks, and elsewhere the output of `ps`. It is
   * empty if unknown.
   */
  readonly startedAt: string;
}

/** The thread of a process that owns something: a worker's end frees what it owned, though its process goes on. */
export interface ThreadIdentity {
  readonly id: number;
  readonly startedAt: string;
}

export interface OwnerIdentity extends ProcessIdentity {
  /** The thread is known only on Linux. Elsewhere the whole process is the owner. */
  readonly thread?: ThreadIdentity | undefined;
}

const run = promisify(execFile);

/** Returns the identity of the calling process and thread. */
export async function ownIdentity(): Promise<OwnerIdentity> {
  // This must be synchronous, or a thread of the pool would report its own id.
  const thread = threadIdOfCaller();
  const [self, startedAt] = await Promise.all([
    identityOf(process.pid),
    thread === undefined ? undefined : linuxStart(threadStat(process.pid, thread)),
  ]);
  return {
    pid: process.pid,
    startedAt: self?.startedAt ?? '',
    ...(thread !== undefined && startedAt !== undefined && { thread: { id: thread, startedAt } }),
  };
}

export async function isAlive({ pid, startedAt, thread }: OwnerIdentity): Promise<boolean> {
  if ((await identityOf(pid))?.startedAt !== startedAt) return false;
  return thread === undefined || (await linuxStart(threadStat(pid, thread.id))) === thread.startedAt;
}

/** @returns undefined if no such process is alive; a zombie counts as dead */
export async function identityOf(pid: number): Promise<ProcessIdentity | undefined> {
  switch (process.platform) {
    case 'linux': {
      const startedAt = await linuxStart(`/proc/${pid}/stat`);
      return startedAt === undefined ? undefined : { pid, startedAt };
    }
    case 'win32':
      return exists(pid) ? { pid, startedAt: '' } : undefined;
    default:
      return portableIdentity(pid);
  }
}

function threadIdOfCaller(): number | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    const [pid, , thread] = readlinkSync('/proc/thread-self').split('/').map(Number);
    return pid === process.pid ? thread : undefined;
  } catch {
    return undefined;
  }
}

function threadStat(pid: number, thread: number): string {
  return `/proc/${pid}/task/${thread}/stat`;
}

async function linuxStart(statPath: string): Promise<string | undefined> {
  try {
    const [stat, bootId] = await Promise.all([
      readFile(statPath, 'latin1'),
      readFile('/proc/sys/kernel/random/boot_id', 'latin1').catch(() => ''),
    ]);
    // The command, in parentheses, may itself hold spaces and parentheses: fields count from behind the last one.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state] = fields;
    if (state === 'Z' || state === 'X') return undefined;
    return `${bootId.trim()} ${fields[19] ?? ''}`;
  } catch {
    return undefined;
  }
}

async function portableIdentity(pid: number): Promise<ProcessIdentity | undefined> {
  if (!exists(pid)) return undefined;
  try {
    const { stdout } = await run('ps', ['-o', 'lstart=', '-p', String(pid)], {
      env: { LC_ALL: 'C', TZ: 'UTC' },
    });
    return { pid, startedAt: stdout.trim() };
  } catch {
    return undefined;
  }
}

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as { code?: unknown }).code === 'EPERM';
  }
}
