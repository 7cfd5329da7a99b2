import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { publicPackages } from '../../../scripts/packages/public-packages.mjs';
import { brokenLinksOf } from './links.js';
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

/** Returns the cells of each row in the first table with this title. */
const rowsOfTable = (text: string, title: string): string[][] =>
  new RegExp(`^\\| ${title}.*\n.*\n((?:\\|.*\n)+)`, 'm')
    .exec(text)![1]!
    .trim()
    .split('\n')
    .map((row) => row.split(/ *\| */).slice(1, -1));

describe('documentation', () => {
  it.each(documents)('%s: every link inside the project leads somewhere', (document) => {
    expect(brokenLinksOf(join(workspace, document))).toEqual([]);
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

  it('takes the table in the README from BENCHMARKS', () => {
    const rows = rowsOfTable(read('README.md'), 'longest wait');
    expect(rows.length).toBeGreaterThan(3);
    for (const [, ...rates] of rows)
      expect(read('docs/BENCHMARKS.md')).toMatch(new RegExp(` ${rates.filter(Boolean).join(' .* ')} `));
  });

  it('lists every public package', () => {
    const page = read('packages/README.md');
    const names = publicPackages().map(({ manifest }) => manifest.name);
    expect(names.filter((name) => !page.includes(`[\`${name}\`](`))).toEqual([]);
  });

  it('finds what it checks', () => {
    expect(documents.length).toBeGreaterThan(15);
  });
});
