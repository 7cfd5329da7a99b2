import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

import { systemQueryMsMax } from '../limits.js';

export const linuxBootIdPath = '/proc/sys/kernel/random/boot_id';

let known: string | undefined;

/** Returns the id of this boot of the machine. Linux and macOS have one, unless a sandbox hides it. */
export function systemBootId(): string | undefined {
  return (known ??= bootIdOf({
    platform: process.platform,
    read: (path) => readFileSync(path, 'latin1'),
    run: (program, words) =>
      execFileSync(program, words, { encoding: 'latin1', stdio: 'pipe', timeout: systemQueryMsMax }),
  }));
}

interface BootIdPorts {
  readonly platform: string;
  readonly read: (path: string) => string;
  readonly run: (program: string, words: readonly string[]) => string;
}

/**
 * Accepts only the kernel's random id. A boot time or a counter may be the same after a crash, and the loss of
 * unsynced writes would then go unnoticed.
 */
export function bootIdOf({ platform, read, run }: BootIdPorts): string | undefined {
  if (platform === 'win32') return undefined;
  try {
    const text =
      platform === 'darwin' ? run('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid']) : read(linuxBootIdPath);
    return /^[\da-f-]{32,36}$/i.exec(text.trim())?.[0];
  } catch {
    return undefined;
  }
}
