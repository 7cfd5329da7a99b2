/** The real scripts in a workspace of one package, where small scripts stand in for the installer and the compiler. */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { runIn, temporaryFolder } from './installation.js';
import { workspace } from './project-files.js';

let clone: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(clone, path)), { recursive: true });
  writeFileSync(join(clone, path), text, { mode: 0o755 });
}

const compiler = 'node_modules/typescript/bin/tsc';
const edit = (word: string) => write('apps/cli/src/main.js', `console.log('${word}');`);
const breakTheBuild = () => write(compiler, 'process.exit(1);');
const kv = (skipSetUp = '') =>
  runIn(clone, process.execPath, ['scripts/run.mjs', 'kv'], { KV_SKIP_SETUP: skipSetUp });

beforeEach(async () => {
  clone = await temporaryFolder();
  for (const path of ['package.json', 'scripts/run.mjs', 'scripts/run'])
    cpSync(join(workspace, path), join(clone, path), { recursive: true });
  write('pnpm-lock.yaml', '');
  write('pnpm-workspace.yaml', 'packages:\n  - apps/*\n');
  write('apps/cli/package.json', JSON.stringify({ type: 'module', scripts: { build: 'copy' } }));
  write('node_modules/.bin/npx', '#!/bin/sh');
  write('node_modules/.bin/npx.cmd', '@exit /b 0');
  write(compiler, "require('node:fs').cpSync('apps/cli/src', 'apps/cli/dist', { recursive: true });");
  edit('first');
  expect(await kv()).toBe('first\n');
});

afterEach(() => rmSync(clone, { recursive: true }));

describe('npm run kv', () => {
  it('builds again after an edit, and after the build was deleted', async () => {
    edit('second');
    expect(await kv()).toBe('second\n');
    rmSync(join(clone, 'apps/cli/dist'), { recursive: true });
    expect(await kv()).toBe('second\n');
  });

  it('does not build when only tests and documents have changed', async () => {
    breakTheBuild();
    for (const path of ['src/main.test.ts', 'test/stage.ts', 'README.md']) write(`apps/cli/${path}`, '');
    expect(await kv()).toBe('first\n');
  });

  it('does not run the old build when the new one fails, unless KV_SKIP_SETUP asks for it', async () => {
    breakTheBuild();
    edit('second');
    await expect(kv()).rejects.toThrow('the build failed');
    await expect(kv()).rejects.toThrow('the build failed');
    expect(await kv('1')).toBe('first\n');
  });
});
