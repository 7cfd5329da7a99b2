/** ARCHITECTURE lists the folders of the node and of the gateway in an order in which each imports only those below it. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { projectFiles, workspace } from './project-files.js';

const read = (file: string): string => readFileSync(join(workspace, file), 'utf8');
const sections = read('docs/internals/ARCHITECTURE.md').split(/^#+ /m);
const sources = projectFiles().filter((file) => /(?<!\.test)\.ts$/.test(file));

describe.each([
  ['apps/node/src/', 'The folders of the node'],
  ['apps/redis/src/', 'The folders of the gateway'],
])('the folders in %s', (source, heading) => {
  const table = sections.find((text) => text.startsWith(heading))!;
  const order = [...new Set([...table.matchAll(/^\| `([\w-]+)\//gm)].map(([, folder]) => folder!))];
  const files = sources.filter((file) => file.startsWith(source)).map((file) => file.slice(source.length));
  const folderOf = (file: string) => /^(.+?)\//.exec(file)?.[1];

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
