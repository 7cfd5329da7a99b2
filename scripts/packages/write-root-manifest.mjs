/** Writes the derived parts of the manifests: what the root's package.json installs, and the root's version in every package. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { root, rootManifest, workspacePackages } from '../run/workspace.mjs';
import { installedByRoot } from './root-manifest.mjs';

for (const { folder, manifest } of workspacePackages())
  if (manifest.version !== rootManifest.version)
    write(folder, { ...manifest, version: rootManifest.version });
write(root, { ...rootManifest, ...installedByRoot() });

function write(folder, manifest) {
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}
