/** Restores of series whose keys come and go. */
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { afterEach, expect, it, jest } from '@jest/globals';
import { VersionTable } from '@kv/watch';

import { SeriesWriter } from '../src/backup/files.js';
import { directory, iso, restore, startMs } from './backup-stage.js';

const put = (key: string, value = 'v') => ({ key, value });
const gone = (key: string) => ({ key, tombstone: true });
const orders = Array.from({ length: 20 }, (_, index) => `order:${index}`);

afterEach(() => void jest.restoreAllMocks());

/** Stores a file for each list of lines. Their marks are a second apart. */
async function storeSeries(afterMs: number, files: object[][]): Promise<void> {
  const beganMs = startMs + afterMs;
  const writer = new SeriesWriter('changes', { beganMs, cluster: 'test', uuid: '00000000' });
  for (const [index, lines] of files.entries()) {
    const atMs = beganMs + index * 1_000;
    writer.marks = { atMs, fromMs: atMs };
    for (const line of [...lines, writer.marks]) writer.add(line);
    const { name, bytes } = await writer.seal({ leadMs: 0, skewMs: 0, origin: [] });
    await writeFile(join(directory, name), bytes);
  }
}

it.each([[[]], [['--prefix', 'user']]])(
  'keeps no deleted key in memory when it restores with %j',
  async (words) => {
    await storeSeries(0, [
      [put('user')],
      orders.flatMap((key) => [put(key), gone(key)]),
      [put('user', 'new')],
    ]);
    const set = jest.spyOn(VersionTable.prototype, 'set');
    expect(await restore(...words)).toMatchObject({ entries: { user: 'new' }, puts: 1 });
    const tables = set.mock.contexts as VersionTable[];
    expect(orders.filter((key) => tables.some((table) => table.has(Buffer.from(key))))).toEqual([]);
  },
);

it('warns that a load of over 4 MiB was wiped before the newest base', async () => {
  const noise = createHash('shake128', { outputLength: 220_000 }).digest('base64');
  await storeSeries(0, [[put('user')], orders.map((key) => put(key, noise)), orders.map(gone)]);
  await storeSeries(10_000, [[put('user')]]);
  expect((await restore()).stderr).toContain(`--at ${iso(1_000)} with 21 keys`);
});
