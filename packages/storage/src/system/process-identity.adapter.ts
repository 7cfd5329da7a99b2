import { execFile } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { readFile, readlink } from 'node:fs/promises';
import { promisify } from 'node:util';

import { fileErrorCode, isMissing, isOutOfDescriptors } from '../files/file-errors.js';
import { systemQueryMsMax } from '../limits.js';
import { linuxBootIdPath } from './boot-id.adapter.js';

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
  /** The thread is known only on Linux. */
  readonly thread?: ThreadIdentity | undefined;
  /** The namespace in which `pid` has its meaning. It is known only on Linux. */
  readonly pidNamespace?: string | undefined;
}

/** An owner is `dead` only if the system has shown that. A query that fails leaves it `unknown`. */
export type Liveness = 'alive' | 'dead' | 'unknown';

export interface ProcessPorts {
  readonly platform: string;
  readonly readProc: (path: string) => Promise<string>;
  /** Returns the start time that `ps` prints. */
  readonly ps: (pid: number) => Promise<string>;
}

export function systemProcesses(): ProcessPorts {
  return {
    platform: process.platform,
    readProc: (path) => readFile(path, 'latin1'),
    async ps(pid) {
      const options = { env: { LC_ALL: 'C', TZ: 'UTC' }, timeout: systemQueryMsMax };
      return (await promisify(execFile)('ps', ['-o', 'lstart=', '-p', String(pid)], options)).stdout.trim();
    },
  };
}

/** Returns the identity of the calling process and thread. */
export async function ownIdentity(ports: ProcessPorts): Promise<OwnerIdentity> {
  // This must be synchronous, or a thread of the pool would report its own id.
  const thread = ports.platform === 'linux' ? threadIdOfCaller() : undefined;
  const self = {
    pid: process.pid,
    startedAt: (await identityOf(process.pid, ports))?.startedAt ?? '',
    pidNamespace:
      ports.platform === 'linux' ? await readlink('/proc/self/ns/pid').catch(() => undefined) : undefined,
  };
  if (thread === undefined) return self;
  const startedAt = await linuxStart(threadStat(process.pid, thread), ports).catch(asUnknown);
  return startedAt ? { ...self, thread: { id: thread, startedAt } } : self;
}

/** @returns undefined if the namespace of either process is unknown */
export function sharesProcessIds(one: OwnerIdentity, other: OwnerIdentity): boolean | undefined {
  if (one.pidNamespace === undefined || other.pidNamespace === undefined) return undefined;
  return one.pidNamespace === other.pidNamespace;
}

export async function livenessOf(
  { pid, startedAt, thread }: OwnerIdentity,
  ports: ProcessPorts,
): Promise<Liveness> {
  const found = (await identityOf(pid, ports))?.startedAt;
  if (ports.platform !== 'linux') return compare(startedAt, found);
  // The boot id is compared by itself, because a sandbox may hide it from one of the two processes.
  if (compare(startedAt.split(' ')[0], await linuxBoot(ports)) === 'dead') return 'dead';
  const liveness = compare(ticksOf(startedAt), ticksOf(found));
  if (liveness !== 'alive' || thread === undefined) return liveness;
  const foundThread = await linuxStart(threadStat(pid, thread.id), ports).catch((error: unknown) =>
    isMissing(error) || fileErrorCode(error) === 'ESRCH' ? undefined : asUnknown(error),
  );
  return compare(ticksOf(thread.startedAt), ticksOf(foundThread));
}

/** @returns undefined if it is certain that no such process is alive; on Linux a zombie counts as dead */
export async function identityOf(
  pid: number,
  ports = systemProcesses(),
): Promise<ProcessIdentity | undefined> {
  const startedAt = await startOf(pid, ports).catch(asUnknown);
  return startedAt === undefined || (startedAt === '' && !mayExist(pid)) ? undefined : { pid, startedAt };
}

async function startOf(pid: number, ports: ProcessPorts): Promise<string | undefined> {
  if (ports.platform === 'win32') return '';
  return ports.platform === 'linux' ? linuxStart(`/proc/${pid}/stat`, ports) : ports.ps(pid);
}

/** @param found is undefined if the owner is gone, and empty if the system does not tell */
function compare(recorded: string | undefined, found: string | undefined): Liveness {
  if (found === undefined) return 'dead';
  if (!recorded || !found) return 'unknown';
  return recorded === found ? 'alive' : 'dead';
}

/** Turns a failed query into the empty answer. A lack of descriptors is thrown, so that the caller retries. */
function asUnknown(error: unknown): '' {
  if (isOutOfDescriptors(error)) throw error;
  return '';
}

function threadIdOfCaller(): number | undefined {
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

async function linuxStart(statPath: string, ports: ProcessPorts): Promise<string | undefined> {
  const stat = await ports.readProc(statPath);
  // The command, in parentheses, may itself hold spaces and parentheses: fields count from behind the last one.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state] = fields;
  if (state === 'Z' || state === 'X') return undefined;
  return `${await linuxBoot(ports)} ${fields[19] ?? ''}`;
}

/** Returns the boot id, which is empty if it is hidden. */
export async function linuxBoot({ readProc }: ProcessPorts): Promise<string> {
  return (await readProc(linuxBootIdPath).catch(asUnknown)).trim();
}

function ticksOf(startedAt: string | undefined): string | undefined {
  return startedAt?.split(' ').at(-1);
}

function mayExist(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return fileErrorCode(error) !== 'ESRCH';
  }
}
