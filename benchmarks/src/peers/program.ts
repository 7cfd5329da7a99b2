import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { temporaryDirectory } from '../harness/index.js';

export interface ProgramOptions {
  readonly count: number;
  /** Returns the command line of one process, which gets an empty directory of its own. */
  readonly argumentsOf: (index: number, directory: string) => readonly string[];
  /** A rejection counts as not ready. */
  readonly isReady: () => Promise<boolean>;
}

export interface RunningProgram {
  readonly pids: readonly number[];
  readonly stop: () => Promise<void>;
}

const startTimeoutMs = 30_000;
const pollMs = 50;
const shownLogCharacters = 500;

/** Starts the processes of a server such as Redis or etcd, and waits until they are ready. */
export async function startProgram(
  program: string,
  { count, argumentsOf, isReady }: ProgramOptions,
): Promise<RunningProgram> {
  const processes = Array.from({ length: count }, (_, index) => {
    const directory = temporaryDirectory();
    return startProcess(program, argumentsOf(index, directory), join(directory, 'output.log'));
  });
  const stop = async (): Promise<void> => {
    await Promise.all(processes.map((each) => each.stop()));
  };
  try {
    const endMs = performance.now() + startTimeoutMs;
    while (!(await isReady().catch(() => false))) {
      for (const each of processes) each.throwIfEnded();
      if (performance.now() > endMs)
        throw new Error(`${program} is not ready after ${startTimeoutMs / 1_000} s`);
      await sleep(pollMs);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return { pids: await Promise.all(processes.map(({ pid }) => pid)), stop };
}

/** Resolves if something accepts connections on this port of loopback, and rejects otherwise. */
export async function listens(port: number): Promise<true> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
  return true;
}

/** Returns the first line of `program --version`, or undefined if the program is not on the PATH. */
export function versionOf(program: string): string | undefined {
  try {
    const output = execFileSync(program, ['--version'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return output.split('\n')[0];
  } catch {
    return undefined;
  }
}

function startProcess(program: string, words: readonly string[], logPath: string) {
  const log = openSync(logPath, 'a');
  const guard = fork(new URL('guard.js', import.meta.url), [program, ...words], {
    stdio: ['ignore', log, log, 'ipc'],
  });
  closeSync(log);
  const exit = once(guard, 'exit');
  return {
    pid: once(guard, 'message').then(([message]) => (message as { pid: number }).pid),
    throwIfEnded(): void {
      if (guard.exitCode === null && guard.signalCode === null) return;
      throw new Error(
        `${program} ended: ${readFileSync(logPath, 'utf8').trimEnd().slice(-shownLogCharacters)}`,
      );
    },
    async stop(): Promise<void> {
      if (guard.connected) guard.disconnect();
      await exit;
    },
  };
}
