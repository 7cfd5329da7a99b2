import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { describe } from '@jest/globals';

import { runCommand } from '../run-command.js';

const deployFolder = join(import.meta.dirname, '../../../../deploy');

export const readDeployFile = (name: string): string => readFileSync(join(deployFolder, name), 'utf8');

/** Runs a program at the root of the project, where the commands of the deploy page run. */
export const runTool = (tool: string, words: readonly string[]) =>
  runCommand(tool, words, { cwd: dirname(deployFolder) });

/** Tests that need a program are skipped if it is not on the PATH, and `npm run test:long` names them. */
export function withTools(...tools: string[]): typeof describe.skip {
  const isUsable = (tool: string): boolean => {
    const { error, stdout } = spawnSync(tool, ['--version'], { encoding: 'utf8' });
    // Compose 1, which Debian 12 has, does not know the present format of the file.
    return error === undefined && !stdout.startsWith('docker-compose version 1.');
  };
  return tools.every(isUsable) ? describe : describe.skip;
}
