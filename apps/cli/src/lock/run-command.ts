import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

import { CannotRunError } from '../errors.js';
import type { CommandOptions } from '../io.js';
import { Descendants, isInForeground } from './process-tree.js';

/** Between SIGTERM and SIGKILL. A holder gives its lock up about this long before somebody else can get it. */
const stopGraceMs = 1000;

const descendantsPollMs = 20;

const passedOn = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const;

/** `CliIo.runCommand` for this process: the command gets its standard streams and its signals. */
export async function runCommand(
  [file = '', ...words]: readonly string[],
  { env, stop }: CommandOptions,
): Promise<number> {
  /** While it runs. */
  let child: ChildProcess | undefined;
  const descendants = new Descendants();
  let killTimer: NodeJS.Timeout | undefined;

  const signalAll = (signal: NodeJS.Signals): void => {
    const pids = descendants.living(child?.pid);
    child?.kill(signal);
    for (const pid of pids) signalIfThere(pid, signal);
  };
  const passOn = (signal: NodeJS.Signals): void => {
    // The terminal has sent these to the command already, and many programs take a second one as an order to skip their clean-up.
    if ((signal === 'SIGINT' || signal === 'SIGQUIT') && isInForeground()) return;
    if (signal === 'SIGTERM') signalAll(signal);
    else child?.kill(signal);
  };
  const onStop = (): void => {
    signalAll('SIGTERM');
    killTimer = setInterval(() => signalAll('SIGKILL'), stopGraceMs);
  };

  // Before the start: a signal in between would end this process, and leave the command running.
  for (const signal of passedOn) process.on(signal, passOn);
  stop.addEventListener('abort', onStop);
  try {
    const exitCode = await new Promise<number>((resolve, reject) => {
      const started = spawn(file, words, { env, stdio: 'inherit' });
      if (started.pid !== undefined) child = started;
      started.on('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal!]));
      started.on('error', (error) => {
        // A signal that may not be sent, as to a command of another user, is no reason to stop waiting.
        if (started.pid === undefined) reject(error);
      });
    }).catch((error: unknown) => Promise.reject(new CannotRunError(file, error)));
    child = undefined;
    while (descendants.living(undefined).length > 0) await delay(descendantsPollMs);
    return exitCode;
  } finally {
    clearInterval(killTimer);
    stop.removeEventListener('abort', onStop);
    for (const signal of passedOn) process.off(signal, passOn);
  }
}

function signalIfThere(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has ended meanwhile, or belongs to another user.
  }
}
