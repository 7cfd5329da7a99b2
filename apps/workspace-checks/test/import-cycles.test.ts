import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, expect, it } from '@jest/globals';

import { workspace } from './project-files.js';

const folder = mkdtempSync(join(tmpdir(), 'kv-cycles-'));
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ["import type { A } from './a.js';", 1],
  ["import { type A } from './a.js';", 1],
  ["export type { A } from './a.js';", 1],
  ["import type { Socket } from 'node:net';", 0],
])('if a imports b, and b has "%s", the lint of cycles exits with %i', (line, exitCode) => {
  writeFileSync(join(folder, 'a.ts'), "import { b } from './b.js';\nexport type A = typeof b;\n");
  writeFileSync(join(folder, 'b.ts'), `${line}\nexport const b = 1;\n`);
  const oxlint = join(workspace, 'node_modules/oxlint/bin/oxlint');
  const config = join(workspace, 'scripts/lint/cycles.json');
  const { status, stdout } = spawnSync(process.execPath, [oxlint, '--config', config], { cwd: folder });
  expect([status, stdout.includes('no-cycle')]).toEqual([exitCode, exitCode === 1]);
});
