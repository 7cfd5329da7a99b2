import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Returns how many files and sockets this process may have open, or undefined if no limit is known. */
export function systemOpenFilesMax(): number | undefined {
  if (process.platform === 'win32') return undefined;
  try {
    const limit =
      process.platform === 'linux'
        ? /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1]
        : execFileSync('/bin/sh', ['-c', 'ulimit -n'], { encoding: 'latin1', stdio: 'pipe' });
    return Number(limit) || undefined;
  } catch {
    return undefined;
  }
}
