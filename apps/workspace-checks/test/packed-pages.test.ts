import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';

import { afterAll, expect, it } from '@jest/globals';

import { packPages } from '../../../scripts/packages/pages.mjs';
import { publicPackages } from '../../../scripts/packages/public-packages.mjs';
import { brokenLinksBelow, linksIn } from './links.js';
import { runIn } from './installation.js';
import { workspace } from './project-files.js';

const scratch = mkdtempSync(join(tmpdir(), 'kv-pages-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const readmeIn = (folder: string) => readFileSync(join(folder, 'README.md'), 'utf8');

it.each(publicPackages().map(({ folder, manifest }) => [manifest.name, folder]))(
  'the packed README of %s keeps all its links, and no packed page has a broken one',
  (name, folder) => {
    const target = join(scratch, name);
    packPages(folder, target);
    expect(linksIn(readmeIn(target))).toHaveLength(linksIn(readmeIn(folder)).length);
    expect(brokenLinksBelow(target)).toEqual([]);
  },
);

it('links to a file that the package has anyway, rather than copy it', () => {
  const folder = join(workspace, 'packages/access');
  const target = join(scratch, 'access');
  cpSync(join(folder, 'src/decide.ts'), join(target, 'src/decide.ts'));
  packPages(folder, target);
  expect(linksIn(readmeIn(target))).toEqual(
    expect.arrayContaining(['src/decide.ts', 'dist/pages/SECURITY.md']),
  );
  expect(existsSync(join(target, 'dist/pages/packages'))).toBe(false);
});

it('the tarball of the project has every file to which its README links', async () => {
  const script = `import packlist from 'npm-packlist';
    import { root, rootManifest } from './scripts/run/workspace.mjs';
    const files = await packlist({ path: root, package: rootManifest, isProjectRoot: true, edgesOut: new Map() });
    console.log(files.join('\\n'));`;
  const files = (await runIn(workspace, process.execPath, ['--input-type=module', '-e', script])).split('\n');
  const packed = new Set([...files, ...files.map((file) => posix.dirname(file))]);
  expect(linksIn(readmeIn(workspace)).filter((link) => !packed.has(link))).toEqual([]);
});
