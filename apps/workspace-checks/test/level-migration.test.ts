/** Runs the recipe of the README of @kv/level on a database that classic-level has written. */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { afterEach, beforeEach, expect, it } from '@jest/globals';

import { javascriptBlocks } from './example.js';
import { workspace } from './project-files.js';

let application = '';

beforeEach(async () => {
  application = await mkdtemp(join(tmpdir(), 'kv-level-migration-'));
  const modules = join(application, 'node_modules');
  await mkdir(join(modules, '@kv'), { recursive: true });
  await symlink(join(workspace, 'packages/level'), join(modules, '@kv/level'), 'junction');
  await symlink(
    join(workspace, 'benchmarks/node_modules/classic-level'),
    join(modules, 'classic-level'),
    'junction',
  );
});

afterEach(() => rm(application, { recursive: true }));

function run(source: string): Promise<unknown> {
  const options = { cwd: application, timeout: 60_000 };
  return promisify(execFile)(process.execPath, ['--input-type=module', '--eval', source], options);
}

it('the recipe copies every entry of a LevelDB database, and refuses to overwrite an earlier copy', async () => {
  const [, recipe = ''] = javascriptBlocks(
    await readFile(join(workspace, 'packages/level/README.md'), 'utf8'),
  );
  await run(`
    import { ClassicLevel } from 'classic-level';
    const db = new ClassicLevel('db');
    for (let index = 0; index < 2500; index += 1) await db.put('key' + index, 'value' + index);
    await db.put(Buffer.of(0xff, 0), Buffer.of(0xfe), { keyEncoding: 'buffer', valueEncoding: 'buffer' });
    await db.sublevel('users', { valueEncoding: 'json' }).put('1', { name: 'Ada' });
    await db.close();
  `);
  await run(recipe);
  await run(`
    import assert from 'node:assert/strict';
    import { KvLevel } from '@kv/level';
    import { ClassicLevel } from 'classic-level';
    await assert.rejects(new KvLevel('db').open(), ({ cause }) => {
      return cause.code === 'LEVEL_CORRUPTION' && cause.message.includes('holds a LevelDB');
    });
    const bytes = { keyEncoding: 'buffer', valueEncoding: 'buffer' };
    const copy = new KvLevel('db-kv');
    const entries = await copy.iterator(bytes).all();
    assert.equal(entries.length, 2502);
    assert.deepEqual(entries, await new ClassicLevel('db').iterator(bytes).all());
    assert.deepEqual(await copy.sublevel('users', { valueEncoding: 'json' }).get('1'), { name: 'Ada' });
    await copy.close();
  `);
  await expect(run(recipe)).rejects.toThrow('holds a store');
}, 120_000);
