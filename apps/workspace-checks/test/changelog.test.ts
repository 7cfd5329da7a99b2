import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { workspace } from './project-files.js';

const read = (file: string): string => readFileSync(join(workspace, file), 'utf8');
const changelog = read('CHANGELOG.md');

it('the changelog names the commit of the last release in the compatibility tests', () => {
  const releases = read('apps/local-cluster/test/released.ts').matchAll(/^ +'[\d.]+': '([\da-f]{8})/gm);
  const last = [...releases].at(-1)![1];
  expect(/^Commit `(.+)`/m.exec(changelog)?.[1]).toBe(last);
});

it('the changelog begins with the section of the current version', () => {
  const { version } = JSON.parse(read('package.json')) as { version: string };
  expect(/^## (.+)$/m.exec(changelog)?.[1]).toBe(version.replace(/\.0$/, ''));
});
