import { readdirSync, readFileSync } from 'node:fs';
import { isatty } from 'node:tty';

/**
 * The processes that a command has started. A shell that is terminated leaves its children running, and they would go on without the
 * lock. A process group of its own would reach them too, but would take the terminal and job control away from the command.
 *
 * They are found in /proc. On a system without it there are none.
 */
export class Descendants {
  /** By pid, with the time of their start: a pid may be used again. They stay known when their parent ends. */
  readonly #known = new Map<number, string>();

  /** The pids of those that still run. @param rootPid of the command, while it runs */
  living(rootPid: number | undefined): number[] {
    const all = processes();
    const living = new Set(all.filter(({ pid, startedAt }) => this.#known.get(pid) === startedAt).map(pidOf));
    if (rootPid !== undefined) living.add(rootPid);
    // The loop also visits what it adds.
    for (const parentPid of living) {
      for (const child of all.filter((other) => other.parentPid === parentPid)) {
        living.add(child.pid);
        this.#known.set(child.pid, child.startedAt);
      }
    }
    return [...living].filter((pid) => pid !== rootPid);
  }
}

/** Whether Ctrl-C on a terminal reaches this process, and so its children too. */
export function isInForeground(): boolean {
  return statusOf(process.pid)?.isInForeground ?? isatty(0);
}

interface ProcessStatus {
  readonly pid: number;
  readonly parentPid: number;
  readonly startedAt: string;
  readonly isInForeground: boolean;
}

function processes(): ProcessStatus[] {
  try {
    const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
    return pids.flatMap((pid) => statusOf(pid) ?? []);
  } catch {
    return [];
  }
}

/** Undefined if the process has ended. The fields are described in proc(5). */
function statusOf(pid: number): ProcessStatus | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // The name before these fields may contain spaces and parentheses.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [state, parentPid, group, , , foregroundGroup] = fields;
    if (state === 'Z') return undefined;
    const startedAt = fields[19] ?? '';
    return { pid, parentPid: Number(parentPid), startedAt, isInForeground: group === foregroundGroup };
  } catch {
    return undefined;
  }
}

function pidOf({ pid }: ProcessStatus): number {
  return pid;
}
