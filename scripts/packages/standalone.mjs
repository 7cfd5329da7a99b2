import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { assembledFolder } from './assemble.mjs';
import { librariesOf, tarballName, withDependencies } from './public-packages.mjs';
import { runTool } from './run-tool.mjs';

/**
 * Makes a tarball of each named package that installs alone. It holds the packages of the workspace that it needs, and does not
 * name them as dependencies: a package manager would ask a registry for them, and get a stranger's package or none.
 *
 * @param {string[]} names
 * @param {{ assembled: string, destination: string }} folders where `assemble` has put the packages, and where the tarballs go
 * @returns {string[]} the file names of the tarballs
 */
export function packStandalone(names, { assembled, destination }) {
  const staging = mkdtempSync(join(tmpdir(), 'kv-standalone-'));
  try {
    const manifests = names.map((name) => stage(name, { assembled, target: join(staging, name) }));
    const folders = names.map((name) => join(staging, name));
    runTool('npm', ['pack', '--loglevel=error', '--pack-destination', destination, ...folders], {
      cwd: staging,
      stdio: ['ignore', 'ignore', 2],
    });
    return manifests.map(tarballName);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

function stage(name, { assembled, target }) {
  const packages = withDependencies([name]);
  for (const { manifest } of packages) {
    const place = manifest.name === name ? target : join(target, assembledFolder, manifest.name);
    cpSync(join(assembled, manifest.name), place, { recursive: true });
  }
  const file = join(target, 'package.json');
  const dependencies = Object.fromEntries(librariesOf(packages));
  const manifest = { ...JSON.parse(readFileSync(file, 'utf8')), dependencies };
  writeFileSync(file, JSON.stringify(manifest, null, 2));
  return manifest;
}
