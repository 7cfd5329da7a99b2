import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

export const isWindows = process.platform === 'win32';

/** Kills a process and its descendants. Killing only the cmd.exe of a batch file would leave the real command running. */
export function killTree(pid: number): void {
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  spawnSync(taskkill, ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore' });
}
