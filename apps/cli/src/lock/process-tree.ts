import { readdirSync, readFileSync } from 'node:fs';
import { isatty } from 'node:tty';

import { hasMark } from './job-mark.js';

/** The time between SIGTERM and SIGKILL after the lock is lost. Somebody else can get the lock a second after its holder gave it up. */
export const killGraceMs = 750;

/** The interval at which /proc is read while a job ends. */
export const pollMs = 50;

/**
 * The processes that a command has started. A shell that is terminated leaves its children running, and they would go on without the
 * lock. A process group of its own would reach most of them too, but would take the terminal and job control away from the command.
 *
 * They are found in /proc, by their parent or by their mark. On a system without /proc there are none.
 */
export class Descendants {
  readonly #markId: string;
  readonly #known = new Set<ProcessId>();
  readonly #signalled = new Set<ProcessId>();

  constructor(markId: string) {
    this.#markId = markId;
  }

  /** Returns whether a descendant still runs after the command has ended. */
  someLive(): boolean {
    // /proc is read twice, because one reading misses a process that starts another and ends meanwhile.
    return this.#living().length > 0 || this.#living().length > 0;
  }

  /** Signals the descendants, and the command if it still runs. */
  signalAll(signal: NodeJS.Signals, commandPid: number | undefined): void {
    const living = this.#living(commandPid);
    for (const each of living) this.#signal(each, signal);
    // There may be no /proc, or it may hide the processes of other users.
    if (commandPid !== undefined && !living.some(({ pid }) => pid === commandPid)) send(commandPid, signal);
  }

  /**
   * Sends SIGTERM to the descendants that have had no signal. It spares the children of signalled ones, which may be part of a
   * clean-up.
   */
  terminateRest(): void {
    const living = this.#living();
    const spared = withDescendants(living, ({ id }) => this.#signalled.has(id));
    for (const each of living) if (!spared.has(each)) this.#signal(each, 'SIGTERM');
  }

  #living(commandPid?: number): ProcessStatus[] {
    const ownStart = statusOf(process.pid)?.startedAt ?? 0;
    // This process has the file of the mark open too, and perhaps under the same number.
    const younger = processes().filter(({ pid, startedAt }) => pid !== process.pid && startedAt >= ownStart);
    const living = withDescendants(
      younger,
      ({ id, pid }) => pid === commandPid || this.#known.has(id) || hasMark(pid, this.#markId),
    );
    for (const { id } of living) this.#known.add(id);
    // A shell must get a signal before its step does. Otherwise it would see the step end, and start the next one.
    return [...living].sort((a, b) => a.startedAt - b.startedAt);
  }

  #signal({ id, pid }: ProcessStatus, signal: NodeJS.Signals): void {
    this.#signalled.add(id);
    send(pid, signal);
  }
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
    // A stopped process would not act on the signal.
    process.kill(pid, 'SIGCONT');
  } catch {
    // The process has ended meanwhile, or belongs to another user.
  }
}

/** Whether Ctrl-C on a terminal reaches this process, and so its children too. */
export function isInForeground(): boolean {
  // On Windows SIGINT can only come from the console.
  if (process.platform === 'win32') return true;
  return statusOf(process.pid)?.isInForeground ?? isatty(0);
}

/** A pid with the time of its start, because a pid may be used again. */
type ProcessId = `${number}@${number}`;

interface ProcessStatus {
  readonly id: ProcessId;
  readonly pid: number;
  readonly parentPid: number;
  readonly startedAt: number;
  readonly isInForeground: boolean;
}

function withDescendants(
  all: readonly ProcessStatus[],
  isRoot: (status: ProcessStatus) => boolean,
): Set<ProcessStatus> {
  const found = new Set(all.filter(isRoot));
  // The loop also visits what it adds.
  for (const { pid } of found) for (const other of all) if (other.parentPid === pid) found.add(other);
  return found;
}

function processes(): ProcessStatus[] {
  try {
    const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
    return pids.flatMap((pid) => statusOf(pid) ?? []);
  } catch {
    return [];
  }
}

/** Returns the status of a process, or undefined if it has ended. The fields are described in proc(5). */
function statusOf(pid: number): ProcessStatus | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // The name before these fields may contain spaces and parentheses.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state, parentPid, group, , , foregroundGroup] = fields;
    if (state === 'Z') return undefined;
    const startedAt = Number(fields[19]);
    return {
      id: `${pid}@${startedAt}`,
      pid,
      parentPid: Number(parentPid),
      startedAt,
      isInForeground: group === foregroundGroup,
    };
  } catch {
    return undefined;
  }
}
