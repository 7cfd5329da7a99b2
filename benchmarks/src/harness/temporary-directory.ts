import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
export const interruptedExitCode = 130;

let root: string | undefined;

/** Creates an empty directory that is deleted when this process ends, also by a signal. Servers end with this process by themselves. */
export function temporaryDirectory(): string {
  root ??= createRoot();
  return mkdtempSync(join(root, 'data-'));
}

function createRoot(): string {
  // By default a signal ends the process without an `exit` event.
  for (const signal of stopSignals) process.on(signal, () => process.exit(interruptedExitCode));
  const path = mkdtempSync(join(tmpdir(), 'kv-bench-'));
  process.on('exit', () => remove(path));
  return path;
}

/** A server that still runs may create a file during the removal. The retries of `rmSync` would not list the directory again. */
function remove(path: string, attemptsLeft = 5): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch (error) {
    if (attemptsLeft === 1) throw error;
    remove(path, attemptsLeft - 1);
  }
}
