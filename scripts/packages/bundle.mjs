/**
 * Node spends about a millisecond on each ES module that it loads, and a short command pays that at every start. So the embedded
 * store, the client and the packages that they need are bundled when they are packed.
 *
 * Each package is bundled by itself, so that no class exists twice. `dist/cjs` stays as it is: it serves tools such as jest, while
 * Node's own `require` loads the ES modules.
 */
import { readFileSync, rmSync } from 'node:fs';
import { isAbsolute, join, posix } from 'node:path';

import { withDependencies } from './public-packages.mjs';

export const bundledPackages = () => withDependencies(['@kv/storage', '@kv/client']);

/**
 * Replaces the ES modules of a packed package by a file for each entry point, and by files that the entry points share. It does
 * nothing to a package that is not among `bundledPackages`.
 *
 * @param {import('./public-packages.mjs').Manifest} manifest
 * @param {string} target the folder that holds its packed files
 */
export async function packBundle({ name, exports = {} }, target) {
  if (!bundledPackages().some(({ manifest }) => manifest.name === name)) return;
  // The library is loaded late, because a fresh clone lacks it.
  const { rollup } = await import('rollup');
  const entries = Object.values(exports).flatMap((entry) => entry.import ?? []);
  const bundle = await rollup({
    input: Object.fromEntries(entries.map((path) => [posix.relative('dist', path), join(target, path)])),
    external: (id) => id.endsWith('.cjs') || (!id.startsWith('.') && !isAbsolute(id)),
    // The tests ran the code as it was compiled, so nothing is optimized away.
    treeshake: false,
    // Otherwise the source maps would name the temporary folder where that is behind a link, as on macOS.
    preserveSymlinks: true,
    plugins: [compiledModules],
  });
  for (const file of bundle.watchFiles) {
    rmSync(file);
    rmSync(`${file}.map`);
  }
  await bundle.write({
    dir: join(target, 'dist'),
    entryFileNames: '[name]',
    chunkFileNames: 'shared-[hash].js',
    minifyInternalExports: false,
    hoistTransitiveImports: false,
    sourcemap: true,
    sourcemapExcludeSources: true,
  });
  await bundle.close();
}

/** @type {import('rollup').Plugin} */
const compiledModules = {
  name: 'compiled-modules',
  // With the compiler's maps, the map of a bundle leads to the TypeScript in `src`.
  load(file) {
    this.addWatchFile(file);
    return { code: readFileSync(file, 'utf8'), map: readFileSync(`${file}.map`, 'utf8') };
  },
  resolveImportMeta(_, { moduleId }) {
    this.error(`${moduleId} uses import.meta, which would name another file in the bundle.`);
  },
};
