/** ARCHITECTURE lists the folders of the largest packages in an order in which each imports only those below it. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { projectFiles, workspace } from './project-files.js';

const read = (file: string): string => readFileSync(join(workspace, file), 'utf8');
const sections = read('docs/internals/ARCHITECTURE.md').split(/^#+ /m);
const sources = projectFiles().filter((file) => /(?<!\.test)\.ts$/.test(file));

// Folders that lie deeper than `depth` count as a part of their parent.
describe.each([
  { source: 'apps/node/src/', heading: 'The folders of the node', depth: 1 },
  { source: 'packages/client/src/', heading: 'The folders of the client', depth: 2 },
  { source: 'apps/redis/src/', heading: 'The folders of the gateway', depth: 1 },
  { source: 'packages/replication/src/', heading: 'The folders of replication', depth: 1 },
  { source: 'packages/storage/src/', heading: 'The folders of the storage engine', depth: 1 },
])('the folders in $source', ({ source, heading, depth }) => {
  const folderOf = (path: string) => path.split('/').slice(0, -1).slice(0, depth).join('/') || undefined;
  const table = sections.find((text) => text.startsWith(heading))!;
  const order = [...new Set([...table.matchAll(/^\| `([\w/-]+\/)`/gm)].map(([, path]) => folderOf(path!)!))];
  const files = sources.filter((file) => file.startsWith(source)).map((file) => file.slice(source.length));

  /** A file directly in `src/` may name the types of any folder. What it loads counts as loaded by whoever imports it. */
  function importsOf(file: string): string[] {
    return [...read(source + file).matchAll(/^(?:import|export) (type )?[^;]*?'(\.[^']+)\.js';/gm)]
      .filter(([, type]) => type === undefined || folderOf(file) !== undefined)
      .flatMap(([, type, path]) => {
        const imported = posix.join(posix.dirname(file), `${path!}.ts`);
        if (folderOf(imported) !== undefined) return [imported];
        return type === undefined ? importsOf(imported) : [];
      });
  }

  it('are all in the table', () => {
    expect([...order].sort()).toEqual([...new Set(files.flatMap((file) => folderOf(file) ?? []))].sort());
  });

  it('import only folders below them, also for types', () => {
    const rankOf = (file: string) => order.indexOf(folderOf(file)!);
    const imports = files
      .filter((file) => folderOf(file) !== undefined)
      .flatMap((file) => importsOf(file).map((imported) => ({ file, imported })));
    expect(imports.length).toBeGreaterThan(200);
    expect(imports.filter(({ file, imported }) => rankOf(imported) < rankOf(file))).toEqual([]);
  });
});
