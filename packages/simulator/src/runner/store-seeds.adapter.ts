import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { bugSeeds } from '../bugs/bug-seeds.js';
import { bugNamed } from '../bugs/bug-table.js';
import type { BugVerdict } from './search-bug.js';

/** The source file of the stored seeds. The path leads from `dist` back to `src`. */
const source = new URL('../../src/bugs/bug-seeds.ts', import.meta.url);

/** Rewrites the stored seeds with those that were found, and drops those of deleted bugs. */
export function storeSeeds(verdicts: readonly BugVerdict[]): void {
  const path = fileURLToPath(source);
  const seeds = new Map(Object.entries(bugSeeds).filter(([bug]) => bugNamed(bug) !== undefined));
  for (const { bug, pair } of verdicts) if (pair !== undefined) seeds.set(bug, pair);
  const lines = [...seeds]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([bug, [profile, seed]]) => `  '${bug}': ['${profile}', ${seed}],\n`);
  const text = readFileSync(path, 'utf8');
  const start = text.indexOf('{\n') + 2;
  writeFileSync(path, `${text.slice(0, start)}${lines.join('')}};\n`);
}
