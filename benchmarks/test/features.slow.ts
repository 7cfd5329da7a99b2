import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { describe, expect, it } from '@jest/globals';

const main = join(import.meta.dirname, '../dist/main.js');
const canRun = process.platform === 'linux' && spawnSync('redis-server', ['--version']).status === 0;

async function features(...words: string[]): Promise<string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [main, '--features', '--quick', ...words]);
  return stdout.trimEnd().split('\n');
}

function rowsOf(table: readonly string[]): string[][] {
  return table.slice(2).map((line) => line.slice(2, -2).split(/ +\| +/));
}

(canRun ? describe : describe.skip)('the benchmark of features (needs Linux and redis-server)', () => {
  const time = expect.stringMatching(/^[\d,.]*[1-9]/);
  const ratio = expect.stringMatching(/^[\d.]+ \[[\d.]+–[\d.]+\]$/);

  it('measures every load beside its peer', async () => {
    const names = await features('--names');

    const rows = rowsOf(await features());

    expect(new Set(names).size).toBe(names.length);
    expect(rows.map(([name]) => name)).toEqual(names);
    for (const row of rows) expect([row[0], row[1], row.at(-1)]).toEqual([row[0], time, ratio]);
  }, 600_000);

  it.each([
    [['--only', 'gateway INCR', '--gateway-flags', '--no-such-flag'], "unknown option '--no-such-flag'"],
    [['--only', 'everything'], 'no load has "everything" in its name'],
  ])(
    'fails with the cause for %j',
    async (words, cause) => {
      await expect(features(...words)).rejects.toMatchObject({
        code: 1,
        stderr: expect.stringContaining(cause),
      });
    },
    120_000,
  );
});
