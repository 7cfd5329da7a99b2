import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { projectFiles, workspace } from './project-files.js';

const read = (file: string): string => readFileSync(join(workspace, file), 'utf8');
const documents = projectFiles().filter((file) => file.endsWith('.md'));

/** The anchors that GitHub gives the headings of a document. */
const anchorsOf = (document: string): string[] =>
  [...read(document).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\d _-]/gu, '')
      .replaceAll(' ', '-'),
  );

describe('documentation', () => {
  it.each(documents)('%s: every link inside the project leads somewhere', (document) => {
    const links = [...read(document).matchAll(/\]\((?!https?:)([^)#]+)(?:#[^)]*)?\)/g)].map(
      ([, link]) => link ?? '',
    );
    const broken = links.filter((link) => !existsSync(join(workspace, dirname(document), link)));
    expect(broken).toEqual([]);
  });

  it.each(documents)('%s: every section that it links to exists', (document) => {
    const broken = [...read(document).matchAll(/\]\((?!https?:)([^)#]+\.md)?#([^)]+)\)/g)].filter(
      ([, file, anchor = '']) =>
        !anchorsOf(file === undefined ? document : join(dirname(document), file)).includes(anchor),
    );
    expect(broken.map(([link]) => link)).toEqual([]);
  });

  it.each(documents)('%s: every npm script that it shows exists', (document) => {
    const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
    const shown = [...read(document).matchAll(/npm run (?:-s )?([a-z][a-z:-]*)/g)].map(
      ([, name]) => name ?? '',
    );
    expect(shown.filter((name) => scripts[name] === undefined)).toEqual([]);
  });

  it('finds what it checks', () => {
    expect(documents.length).toBeGreaterThan(15);
  });
});
