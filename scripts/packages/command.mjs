/** `npm run packages:pack` and `npm run packages:publish`. Both check their arguments before they build. */
import { join } from 'node:path';

import { root } from '../run/workspace.mjs';
import { assemble, assembledFolder } from './assemble.mjs';
import { publicPackages } from './public-packages.mjs';
import { publish } from './publish.mjs';
import { packStandalone } from './standalone.mjs';

const commands = {
  async pack(words) {
    const names = packageNames(words);
    await assemble();
    const files = packStandalone(names, { assembled: join(root, assembledFolder), destination: root });
    process.stdout.write(`${files.join('\n')}\n`);
  },

  // There is no default, because npm's default is the public registry, where the scope is not this project's.
  async publish([registry = '', ...words]) {
    if (!/^https?:\/\//.test(registry) || !URL.canParse(registry)) {
      fail('Name the registry first: npm run packages:publish -- REGISTRY_URL [PACKAGE...]', 2);
    }
    const names = packageNames(words);
    await assemble();
    const left = await publish(names, registry);
    if (left.length > 0) {
      fail(
        `Publishing ${left[0]} failed: see above. These packages were not published: ${left.join(' ')}`,
        1,
      );
    }
  },
};

/** Checks the given package names. Without any, it returns all public packages. */
function packageNames(words) {
  const all = publicPackages().map(({ manifest }) => manifest.name);
  const unknown = words.find((word) => !all.includes(word));
  if (unknown !== undefined)
    fail(`There is no package "${unknown}". The packages are: ${all.sort().join(' ')}`, 2);
  return words.length === 0 ? all : [...new Set(words)];
}

function fail(message, exitCode) {
  process.stderr.write(`${message}\n`);
  process.exit(exitCode);
}

const [name, ...words] = process.argv.slice(2);
await commands[name](words);
