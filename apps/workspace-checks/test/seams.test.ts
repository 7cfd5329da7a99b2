import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { projectFiles, workspace } from './project-files.js';

const source = projectFiles()
  .filter((file) =>
    /^(apps\/node|packages\/(hlc|membership|replication))\/src\/.*(?<!\.test)\.ts$/.test(file),
  )
  .map((file) => readFileSync(join(workspace, file), 'utf8'))
  .join('\n');

it('only the two released seams of @kv/hlc exist, and neither passes for a decision', () => {
  const declarations = source.match(/interface \w*Seams \{.*?^\}/gms)!.join('\n');
  const names = [...declarations.matchAll(/^ {2}(?:readonly )?(\w+)/gm)].map(([, name]) => name!);
  expect(names.toSorted()).toEqual(['mayTakeOver', 'remembered']);
  expect(names.filter((name) => !new RegExp(`[sS]eams\\.${name}`).test(source))).toEqual([]);
  expect(names.filter((name) => source.includes(`decisions.${name}`))).toEqual([]);
});
