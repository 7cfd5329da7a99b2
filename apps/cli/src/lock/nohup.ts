import { accessSync, closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isatty } from 'node:tty';

/**
 * Node.js resets ignored signals when it starts, so a program cannot see that `nohup` ran it. But `nohup` also takes all standard
 * streams off the terminal. They are checked at the start, because a terminal that has hung up no longer counts as one.
 */
export const mayBeUnderNohup = !hasTerminal();

/** Returns whether the terminal on which the process started has gone. */
export function hasHungUp(): boolean {
  return !mayBeUnderNohup && !hasTerminal();
}

const nohupPaths = ['/usr/bin/nohup', '/bin/nohup'];

/**
 * Returns the words that run a command with SIGHUP ignored. A shell sends its hangup to the whole process group, and Node.js cannot
 * start a child with an ignored signal. `nohup` replaces itself with the command, and changes nothing else where no stream is a terminal.
 */
export function ignoringHangups(words: readonly string[], searchPath = '/usr/bin:/bin'): readonly string[] {
  const [file = ''] = words;
  // The nohup of macOS also detaches from the console, and fails where it cannot.
  const nohup = process.platform === 'linux' ? nohupPaths.find(isExecutable) : undefined;
  const paths = file.includes('/') ? [file] : searchPath.split(':').map((directory) => join(directory, file));
  // A command that cannot be run is started directly, so that kv reports the failure in its own words.
  return nohup === undefined || file.startsWith('-') || !paths.some(canStart) ? words : [nohup, ...words];
}

function hasTerminal(): boolean {
  return [0, 1, 2].some((fd) => isatty(fd));
}

/** A script also needs the interpreter that its first line names. */
function canStart(path: string): boolean {
  return isExecutable(path) && isExecutable(/^#![ \t]*([^ \t\n]+)/.exec(headOf(path))?.[1] ?? path);
}

/** Returns as much of a file as Linux reads to find its interpreter, or nothing if the file may only be executed. */
function headOf(path: string): string {
  const head = Buffer.alloc(256);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    return head.toString('utf8', 0, readSync(descriptor, head));
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
