import type { ChildProcess } from 'node:child_process';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

import { logTailBytes, logTailLines } from './limits.js';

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

/**
 * Returns the last lines that were written to a log at or after a byte position. The result is empty if there
 * are none or the log cannot be read: it only explains another failure, and must not hide that by throwing.
 */
function logTail(path: string, from: number): string {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const { size } = fstatSync(file);
    const start = Math.max(from, size - logTailBytes);
    const bytes = Buffer.alloc(Math.max(0, size - start));
    const length = readSync(file, bytes, 0, bytes.length, start);
    return bytes.toString('utf8', 0, length).trimEnd().split('\n').slice(-logTailLines).join('\n');
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
