import type { ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

import { spawn } from 'cross-spawn';

import { CannotRunError } from '../errors.js';
import type { CommandOptions } from '../io.js';
import { Guard } from './guard.js';
import { JobMark } from './job-mark.js';
import { ignoringHangups, mayBeUnderNohup } from './nohup.js';
import { Descendants, isInForeground, killGraceMs, pollMs } from './process-tree.js';
import { isWindows, killTree } from './windows.js';

/** A terminal sends its signals to all processes of a job. They get this long for their clean-up before SIGTERM follows. */
const terminalGraceMs = 3000;

/** A command that succeeds later than this after SIGUSR1 or SIGUSR2 has survived that signal. */
const survivalMs = 1000;

const terminalSignals: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGINT', 'SIGQUIT'];
const userSignals: readonly NodeJS.Signals[] = ['SIGUSR1', 'SIGUSR2'];
const passedOn = [...terminalSignals, ...userSignals, 'SIGTERM'] as const;

/** Implements `CliIo.runCommand`. The command gets the standard streams and the signals of this process. */
export async function runCommand(words: readonly string[], { env, stop }: CommandOptions): Promise<number> {
  const job = new Job();
  const passOn = (signal: NodeJS.Signals): void => job.passOn(signal);
  const onStop = (): void => job.stop();
  // The listeners come first: a signal just after the start would end this process, and leave the command running.
  for (const signal of passedOn) process.on(signal, passOn);
  stop.addEventListener('abort', onStop);
  try {
    return await job.run(words, env);
  } finally {
    stop.removeEventListener('abort', onStop);
    for (const signal of passedOn) process.off(signal, passOn);
  }
}

/** A command with all the processes that it starts. */
class Job {
  readonly #mark = new JobMark();
  readonly #descendants = new Descendants(this.#mark.id);
  /** Windows itself ends the command together with kv, and a guard could not find its descendants then. */
  readonly #guard = isWindows ? undefined : new Guard(this.#mark.id);
  /** When the job last got each signal. */
  readonly #signalledAtMs = new Map<NodeJS.Signals, number>();
  #runningCommand: ChildProcess | undefined;
  #killTimer: NodeJS.Timeout | undefined;

  /**
   * Runs the command. After a signal this returns only when no process is left, but a command that ends by itself may leave a daemon
   * behind.
   */
  async run(words: readonly string[], env: CommandOptions['env']): Promise<number> {
    try {
      const { code, signal } = await this.#runCommand(words, env);
      this.#runningCommand = undefined;
      this.#guard?.setCommand(undefined);
      if (signal !== null || this.#wasAskedToEnd(code)) await this.#endDescendants();
      return code ?? 128 + constants.signals[signal!];
    } finally {
      clearTimeout(this.#killTimer);
      this.#guard?.dismiss();
      this.#mark.close();
    }
  }

  passOn(signal: NodeJS.Signals): void {
    if (signal === 'SIGHUP' && mayBeUnderNohup) return;
    this.#signalledAtMs.set(signal, performance.now());
    // The terminal has sent these to the command already, and many programs take a second one as an order to skip their clean-up.
    if ((signal === 'SIGINT' || signal === 'SIGQUIT') && isInForeground()) return;
    // Windows cannot send a signal to another process. It can only kill it.
    if (signal === 'SIGTERM' || isWindows) this.#signalAll('SIGTERM');
    else this.#runningCommand?.kill(signal);
  }

  stop(): void {
    const kill = (): void => {
      this.#signalAll('SIGKILL');
      this.#killTimer = setTimeout(kill, pollMs);
    };
    this.#killTimer = setTimeout(kill, killGraceMs);
    this.passOn('SIGTERM');
  }

  #runCommand(words: readonly string[], env: CommandOptions['env']): Promise<Exit> {
    const [file = '', ...rest] = mayBeUnderNohup ? ignoringHangups(words, env['PATH']) : words;
    return new Promise<Exit>((resolve, reject) => {
      const command = spawn(file, rest, this.#mark.spawnOptions(env));
      if (command.pid !== undefined) this.#runningCommand = command;
      this.#guard?.setCommand(command.pid);
      command.on('exit', (code, signal) => resolve({ code, signal }));
      command.on('error', (error) => {
        // A signal that may not be sent, as to a command of another user, is no reason to stop waiting.
        if (command.pid === undefined) reject(error);
      });
    }).catch((error: unknown) => Promise.reject(new CannotRunError(words[0] ?? '', error)));
  }

  #wasAskedToEnd(code: number | null): boolean {
    return [...this.#signalledAtMs].some(
      ([signal, atMs]) =>
        !userSignals.includes(signal) || code !== 0 || performance.now() - atMs < survivalMs,
    );
  }

  async #endDescendants(): Promise<void> {
    const hasGrace = terminalSignals.some((signal) => this.#signalledAtMs.has(signal));
    const terminateAtMs = performance.now() + (hasGrace ? terminalGraceMs : 0);
    while (this.#descendants.someLive()) {
      if (performance.now() >= terminateAtMs) this.#descendants.terminateRest();
      await delay(pollMs);
    }
  }

  #signalAll(signal: NodeJS.Signals): void {
    const command = this.#runningCommand;
    if (isWindows && command !== undefined) killTree(command.pid!);
    this.#descendants.signalAll(signal, command?.pid);
  }
}

interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}
