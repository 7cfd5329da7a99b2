// @ts-check
/**
 * Runs `npm test` and freezes its processes again and again, as a slow laptop does. A test that races a real timer then fails.
 * It needs Unix signals.
 *
 * usage: node scripts/test-under-pauses.mjs [PATH...]
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** A pause outlasts the store's fixed time bounds, the longest of which is one second. */
const pauseMs = 1_200;
const runMs = 3_000;

// The tests get a process group of their own, so that one signal reaches jest and all its workers.
const command = [join(import.meta.dirname, 'run.mjs'), 'test', ...process.argv.slice(2)];
const tests = spawn(process.execPath, command, { detached: true, stdio: ['ignore', 'inherit', 'inherit'] });
tests.on('exit', (code) => process.exit(code ?? 1));
process.on('exit', () => signalTests('SIGCONT'));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => signalTests(signal));

for (;;) {
  await sleep(runMs);
  signalTests('SIGSTOP');
  await sleep(pauseMs);
  signalTests('SIGCONT');
}

/** @param {string} signal */
function signalTests(signal) {
  try {
    if (tests.pid !== undefined) process.kill(-tests.pid, signal);
  } catch {
    // The last process of the group has ended.
  }
}
