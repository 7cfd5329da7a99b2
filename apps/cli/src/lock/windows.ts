import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import spawn from 'cross-spawn';

import type { CliIo } from '../io.js';

export const isWindows = process.platform === 'win32';

/** cross-spawn exports its parser, but its type declarations leave that out. */
interface Parser {
  _parse(
    file: string,
    words: readonly string[],
    options: object,
  ): { file?: string; options: { windowsVerbatimArguments?: true } };
}

/**
 * Throws if the command does not exist, or if cmd.exe would not take its arguments as text. A batch file such as npm.cmd parses
 * its arguments a second time, and a double quote then undoes the escaping of cross-spawn. A line break cannot be escaped at all.
 */
export function requireRunnable(file: string, words: readonly string[], env: CliIo['env']): void {
  const parsed = (spawn as unknown as Parser)._parse(file, words, { env });
  if (parsed.file === undefined) throw Object.assign(new Error(`${file} was not found`), { code: 'ENOENT' });
  const isBatchFile = parsed.options.windowsVerbatimArguments === true;
  if (isBatchFile && /[\r\n]|".*[&|<>^]/s.test(words.join(' '))) {
    throw new Error(
      'a batch file cannot take a line break, or one of & | < > ^ after a double quote; pass that text in a file or a variable',
    );
  }
}

/** Kills a process and its descendants. Killing only the cmd.exe of a batch file would leave the real command running. */
export function killTree(pid: number): void {
  const taskkill = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'taskkill.exe');
  spawnSync(taskkill, ['/pid', String(pid), '/t', '/f'], { stdio: 'ignore' });
}
