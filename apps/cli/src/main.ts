#!/usr/bin/env node
import { hasHungUp, mayBeUnderNohup } from './lock/nohup.js';

const ignore = (): void => undefined;
// Node.js opens its debugger on SIGUSR1. Removing the last listener restores the system's default, which ends the process.
process.on('SIGUSR1', ignore).off('SIGUSR1', ignore);
if (mayBeUnderNohup) process.on('SIGHUP', ignore);

// The commands are imported only now, because loading takes a while and those two signals may come meanwhile.
const { run, systemIo } = await import('./index.js');

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  // A second signal of the same kind ends the process at once.
  process.once(signal, () => interrupted.abort(signal));
}

function endBy(signal: NodeJS.Signals): void {
  process.once('exit', () => process.removeAllListeners(signal).kill(process.pid, signal));
}

void run(process.argv.slice(2), { ...systemIo(interrupted.signal), endBy }).then((exitCode) => {
  process.exitCode = exitCode;
  // At a normal exit Node.js restores the terminal's settings, and aborts if the terminal has gone.
  if (hasHungUp()) endBy('SIGHUP');
});
