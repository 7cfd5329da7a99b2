import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { describe } from '@jest/globals';

import { root } from '../run-command.js';

export const readDeployFile = (name: string): string => readFileSync(join(root, 'deploy', name), 'utf8');

/** Tests that need a program are skipped if it is not on the PATH, and `npm run test:long` names them. */
export function withTools(...tools: string[]): typeof describe.skip {
  const isUsable = (tool: string): boolean => {
    const { error, stdout } = spawnSync(tool, ['--version'], { encoding: 'utf8' });
    // Compose 1, which Debian 12 has, does not know the present format of the file.
    return error === undefined && !stdout.startsWith('docker-compose version 1.');
  };
  return tools.every(isUsable) ? describe : describe.skip;
}
