import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { workspace } from './project-files.js';

const read = (file: string): string => readFileSync(join(workspace, file), 'utf8');
const changelog = read('CHANGELOG.md');

it('the changelog names the commit of each release in the compatibility tests, newest first', () => {
  const releases = read('apps/local-cluster/test/released.ts').matchAll(/^ +'[\d.]+': '([\da-f]{8})/gm);
  const tested = [...releases].map(([, commit]) => commit);
  const commits = changelog.matchAll(/^(?:Commit|\|.*\|) `([\da-f]+)`/gm);
  const listed = [...commits].map(([, commit]) => commit);
  expect(tested).not.toEqual([]);
  expect(listed).toEqual(tested.reverse());
});

it('the changelog begins with the section of the current version', () => {
  const { version } = JSON.parse(read('package.json')) as { version: string };
  expect(/^## (.+)$/m.exec(changelog)?.[1]).toBe(version.replace(/\.0$/, ''));
});
