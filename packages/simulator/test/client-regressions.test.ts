import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { clientRegressions } from '../src/comparison/client-regressions.js';
import { readComparisonCommandLine } from '../src/runner/command-line.js';

const root = join(import.meta.dirname, '../../..');
const main = join(import.meta.dirname, '../dist/main.js');

function compare(bug: string, seed: number) {
  const words = ['--against', root, '--bug', bug, '--from', String(seed), '--seeds', '1'];
  return spawnSync(process.execPath, [main, ...words], { encoding: 'utf8' });
}

it.each(clientRegressions)(
  'the default comparison reports a client with the planted regression $name',
  ({ name, situations }) => {
    const { seeds } = readComparisonCommandLine(['--against', root, '--only', situations.source]);
    // Any change of timing decides anew which of these seeds show the regression.
    const results = seeds.values().map((seed) => compare(name, seed));
    expect(results.find(({ status }) => status !== 0)).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/ ms: \d+ today, and \d+ with the other client/),
    });
  },
  600_000,
);
