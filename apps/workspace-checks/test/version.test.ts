import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { root, rootManifest, workspacePackages } from '../../../scripts/run/workspace.mjs';

const versionOf = (manifest: unknown) => (manifest as { version: string }).version;
const version = versionOf(rootManifest);

it('every package has the version of the root; if not, run: npm run gen', () => {
  expect(new Set(workspacePackages().map(({ manifest }) => versionOf(manifest)))).toEqual(new Set([version]));
});

it.each(['cli', 'node', 'redis'])('the command of apps/%s prints the version of the root', (app) => {
  const main = join(root, 'apps', app, 'dist/main.js');
  expect(execFileSync(process.execPath, [main, '--version'], { encoding: 'utf8' })).toContain(version);
});

it('the tarballs and images in the documents and the deploy files are named after the version of the root', () => {
  const files = ['docs', 'docs/internals', 'deploy'].flatMap((folder) =>
    readdirSync(join(root, folder), { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => join(root, folder, name)),
  );
  const named = files.flatMap((file) => [
    ...readFileSync(file, 'utf8').matchAll(/\bkv[a-z-]*[-:](\d+\.\d+\.\d+)\b/g),
  ]);
  expect(new Set(named.map((match) => match[1]))).toEqual(new Set([version]));
});
