/** deploy/kv-backup, which the chart and the systemd timer run, against a real node. */
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { cliMain, runCommand } from '../run-command.js';
import { createStage } from '../stage.js';

const stage = createStage({ isOnDisk: true });

it('keeps the newest generations, and deletes none unless a new backup is good', async () => {
  const { endpoints } = await stage.cluster({ nodes: 1 });
  const [bin, backups] = [await stage.directory(), await stage.directory()];
  const installKv = (after = '') =>
    writeFile(join(bin, 'kv'), `#!/bin/sh -e\n"${process.execPath}" "${cliMain}" "$@"\n${after}\n`, {
      mode: 0o755,
    });
  const env = { PATH: `${bin}:${process.env['PATH']!}`, KV_ENDPOINTS: endpoints.join() };
  const backUp = async (generations: string) => {
    const { exitCode } = await runCommand(
      join(import.meta.dirname, '../../../../deploy/kv-backup'),
      [backups, generations],
      { env },
    );
    return { exitCode, files: (await readdir(backups)).filter((name) => name !== '.lock').sort() };
  };
  await installKv();
  expect(await backUp('1')).toEqual({ exitCode: 0, files: [] });

  const old = ['2001', '2002', '9999'].map((year) => `kv-${year}0101T000000Z.ndjson.gz`);
  for (const name of [...old, 'notes.txt']) await writeFile(join(backups, name), '');
  const untouched = [...old, 'notes.txt'];
  expect(await backUp('0')).toEqual({ exitCode: 2, files: untouched });
  // The cluster has no keys yet.
  expect(await backUp('1')).toEqual({ exitCode: 3, files: untouched });
  await stage.client(endpoints).put('greeting', 'hello');
  await installKv('if [ "$1" = export ]; then truncate --size -4 "$4"; fi');
  expect(await backUp('1')).toEqual({ exitCode: 3, files: untouched });

  await installKv();
  await mkdir(join(backups, '.unchecked'));
  const made = expect.stringMatching(/^kv-20[2-9]\d{5}T\d{6}Z\.ndjson\.gz$/);
  expect(await backUp('3')).toEqual({ exitCode: 0, files: [old[1], made, old[2], 'notes.txt'] });
  const newest = await backUp('1');
  expect(newest).toEqual({ exitCode: 0, files: [made, 'notes.txt'] });
  expect((await stat(join(backups, newest.files[0]!))).mode & 0o777).toBe(0o640);

  // A share with fixed modes, such as one of SMB, refuses to change them.
  await writeFile(join(bin, 'chmod'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  expect(await backUp('1')).toEqual({ exitCode: 0, files: [made, 'notes.txt'] });
});
