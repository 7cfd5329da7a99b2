import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { findBenchmarks } from './benchmarks.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kv-bench-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function scriptsAmong(files: Readonly<Record<string, string>>) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return findBenchmarks(folder).filter(({ file }) => file.endsWith('.mjs'));
}

describe('the list of benchmarks', () => {
  it('has a new script because of its name, and no helper or script of a dependency', () => {
    const scripts = scriptsAmong({
      'backup/import.bench.mjs': '',
      'backup/helper.mjs': '',
      'node_modules/other/their.bench.mjs': '',
    });
    expect(scripts).toMatchObject([{ name: 'backup/import', needs: [], quickArguments: [] }]);
  });

  it.each([
    '/**\n * How fast\n * it is. More.\n *\n * @needs linux\n * @needs etcd\n * @quick 20 3\n */\n/** @quick 1 */',
    '#!/usr/bin/env node\n// How fast it is.\n// @needs linux etcd\n// @quick 20 3\nrun();\n',
  ])('takes the description, the needs and the quick arguments from the first comment: %j', (text) => {
    expect(scriptsAmong({ 'a/b.bench.mjs': text })).toMatchObject([
      { description: 'How fast it is.', needs: ['linux', 'etcd'], quickArguments: ['20', '3'] },
    ]);
  });
});
