import type { ChildProcess } from 'node:child_process';

import { logTail } from './log-tail.js';

/** How a node process ended. */
export interface NodeExit {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The last lines that the node logged in this run. */
  readonly log: string;
}

/**
 * Resolves when the process ends.
 * @param log The path of its log file, and that file's length when the process started.
 */
export function exitOf(child: ChildProcess, log: { path: string; start: number }): Promise<NodeExit> {
  return new Promise((resolve) => {
    child.once('exit', (exitCode, signal) =>
      resolve({ exitCode, signal, log: logTail(log.path, log.start) }),
    );
    child.once('error', (error) => {
      // If the process could not be spawned, 'exit' is never emitted.
      if (child.pid === undefined) resolve({ exitCode: null, signal: null, log: error.message });
    });
  });
}

/** Describes how a node ended, with the last lines of its log. */
export function describeExit(id: string, { exitCode, signal, log }: NodeExit): string {
  const how = signal === null ? `ended with exit code ${exitCode ?? 'none'}` : `was ended by ${signal}`;
  return log === '' ? `${id} ${how}` : `${id} ${how}; its log ends:\n${log}`;
}
