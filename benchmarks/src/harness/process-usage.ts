import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** /proc counts CPU time in ticks of USER_HZ, which is 100 on every Linux that Node runs on. */
const ticksPerSecond = 100;
const pageBytes = 4096;

export interface ProcessUsage {
  /** The user and system time of all threads, since the process started. */
  readonly cpuSeconds: number;
  readonly residentBytes: number;
}

/** Returns the sums over the processes. It reads /proc, so it works only on Linux. */
export function usageOf(pids: readonly number[]): ProcessUsage {
  const each = pids.map((pid) => parseStat(readFileSync(`/proc/${pid}/stat`, 'latin1')));
  return {
    cpuSeconds: each.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0),
    residentBytes: each.reduce((sum, { residentBytes }) => sum + residentBytes, 0),
  };
}

/** Returns the CPU time of the threads that the processes have now. Unlike `usageOf`, it is exact enough for a turn of milliseconds. */
export function exactCpuUsOf(pids: readonly number[]): number {
  const threads = pids.flatMap((pid) =>
    readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`),
  );
  return threads.reduce((sum, thread) => sum + cpuNsOf(thread), 0) / 1_000;
}

/** Returns the CPU time of the children of this process that have ended, in steps of 10 ms. */
export function endedChildrenCpuUs(): number {
  const field = fieldsOf(readFileSync('/proc/self/stat', 'latin1'));
  return (1e6 * (field(16) + field(17))) / ticksPerSecond;
}

export function parseStat(text: string): ProcessUsage {
  const field = fieldsOf(text);
  return {
    cpuSeconds: (field(14) + field(15)) / ticksPerSecond,
    residentBytes: field(24) * pageBytes,
  };
}

/** See proc(5). The second field is the command in parentheses, and may hold spaces and parentheses itself. */
function fieldsOf(stat: string): (number: number) => number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (number) => Number(fields[number - 3]);
}

function cpuNsOf(thread: string): number {
  try {
    return Number.parseInt(readFileSync(`${thread}/schedstat`, 'latin1'));
  } catch (error) {
    if (existsSync(thread)) throw error;
    // The thread has ended since it was listed.
    return 0;
  }
}
