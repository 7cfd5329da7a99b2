import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { assembledFolder } from '../../../scripts/packages/assemble.mjs';
import { installedByRoot } from '../../../scripts/packages/root-manifest.mjs';
import { rootManifest } from '../../../scripts/run/workspace.mjs';
import { emptyApplication, runIn } from './installation.js';

const name = '@kv/client';
const root = installedByRoot();

/** Packs a root with one empty package. npm's links depend only on the manifests, and the whole tarball would take a minute. */
async function pack(
  folder: string,
  { version, accepted }: { version: string; accepted: string },
): Promise<string> {
  const inner = join(folder, 'package', assembledFolder, name);
  const manifest = {
    name: 'kv',
    version,
    dependencies: { [name]: root.dependencies[name] },
    acceptDependencies: { [name]: accepted },
  };
  await mkdir(inner, { recursive: true });
  await writeFile(join(inner, 'package.json'), JSON.stringify({ name, version }));
  await writeFile(join(folder, 'package/package.json'), JSON.stringify(manifest));
  await runIn(folder, 'tar', ['-czf', `kv-${version}.tgz`, 'package']);
  return `./kv-${version}.tgz`;
}

it.each([
  { version: '0.8.0', accepted: '*' },
  { version: '0.9.0', accepted: '0.9.0' },
])(
  'npm installs the tarball over that of release $version',
  async (earlier) => {
    const { version } = rootManifest as { version: string };
    const application = await emptyApplication();
    const { folder } = application;
    try {
      await application.add([await pack(folder, earlier)]);
      await application.add([await pack(folder, { version, accepted: root.acceptDependencies[name]! })]);
      const installed = await readFile(join(folder, 'node_modules', name, 'package.json'), 'utf8');
      expect(JSON.parse(installed)).toEqual({ name, version });
    } finally {
      await application.remove();
    }
  },
  120_000,
);
