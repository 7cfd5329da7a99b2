/** installed-packages.test.ts runs the first example of each README. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { expect, it } from '@jest/globals';

import { javascriptBlocks } from './example.js';

it('the further examples of the storage README run', async () => {
  const folder = new URL('../../../packages/storage/', import.meta.url);
  const examples = javascriptBlocks(await readFile(new URL('README.md', folder), 'utf8')).slice(1);
  expect(examples).not.toEqual([]);
  const scratch = await mkdtemp(join(tmpdir(), 'kv-storage-example-'));
  try {
    for (const example of examples) {
      // Imports are resolved before the first statement, so only the store's directory lies in the scratch folder.
      const source = `process.chdir(${JSON.stringify(scratch)});\n${example}`;
      await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', source], {
        cwd: fileURLToPath(folder),
        timeout: 60_000,
      });
    }
  } finally {
    await rm(scratch, { recursive: true });
  }
});
