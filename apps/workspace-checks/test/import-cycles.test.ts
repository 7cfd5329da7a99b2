import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '../../..');

/** Built files, which import only what they need at run time: types are gone. */
const files = ['apps', 'packages'].flatMap((folder) =>
  readdirSync(join(root, folder)).flatMap((name) => {
    const dist = join(folder, name, 'dist');
    if (!existsSync(join(root, dist))) return [];
    const built = readdirSync(join(root, dist), { recursive: true, encoding: 'utf8' });
    return built
      .filter((file) => file.endsWith('.js') && !file.startsWith('cjs'))
      .map((file) => join(dist, file));
  }),
);

function importsOf(file: string): string[] {
  const source = readFileSync(join(root, file), 'utf8');
  const imports = source.matchAll(/^(?:import|export) (?:[^'";]*? from )?['"](\.[^'"]*)['"];/gm);
  return [...imports].map(([, path]) => join(dirname(file), path!));
}

/** Returns each import cycle once, as the chain of its files. */
function cyclesAmong(all: readonly string[]): string[] {
  const cycles: string[] = [];
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(' → '));
    if (done.has(file) || path.includes(file)) return;
    path.push(file);
    for (const imported of importsOf(file)) visit(imported);
    path.pop();
    done.add(file);
  };
  for (const file of all) visit(file);
  return cycles;
}

describe('the modules of this workspace', () => {
  it('import each other in no circle, so that the order in which they are loaded does not matter', () => {
    expect(files.length).toBeGreaterThan(500);
    expect(importsOf('packages/replication/dist/index.js').length).toBeGreaterThan(10);
    expect(cyclesAmong(files)).toEqual([]);
  });
});
