import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { clientRegressions } from '../src/comparison/client-regressions.js';
import { readComparisonCommandLine } from '../src/runner/command-line.js';

const root = join(import.meta.dirname, '../../..');
const main = join(import.meta.dirname, '../dist/main.js');

it.each(clientRegressions)(
  'the default comparison reports a client with the planted regression $name',
  ({ name, seed }) => {
    expect(readComparisonCommandLine(['--against', root]).seeds).toContain(seed);
    const words = [
      '--against',
      root,
      '--bug',
      name,
      '--from',
      String(seed),
      '--seeds',
      '1',
      '--workers',
      '1',
    ];
    const { status, stdout } = spawnSync(process.execPath, [main, ...words], { encoding: 'utf8' });
    expect(stdout).toMatch(/p99 ms: \d+ today, and \d+ with the other client/);
    expect(stdout).toContain(`--bug ${name} --from ${seed}`);
    expect(status).toBe(1);
  },
  300_000,
);
