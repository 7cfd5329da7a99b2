import { closeSync, openSync, readSync } from 'node:fs';

/** The second number in this file is the time in nanoseconds for which the thread was ready to run, but had no core. */
const file = '/proc/self/schedstat';

/** Reads how long the main thread of this process has waited for a core. */
export interface CoreWait {
  /** Returns the milliseconds since the thread started. */
  read(): number;
  close(): void;
}

export function openCoreWait(): CoreWait {
  let descriptor: number;
  try {
    descriptor = openSync(file, 'r');
  } catch {
    // Where the system lacks these statistics, waiting counts as work.
    return { read: () => 0, close: () => undefined };
  }
  const text = Buffer.alloc(64);
  return {
    read() {
      const length = readSync(descriptor, text, 0, text.length, 0);
      return Number(text.toString('latin1', 0, length).split(' ')[1]) / 1e6;
    },
    close: () => closeSync(descriptor),
  };
}
