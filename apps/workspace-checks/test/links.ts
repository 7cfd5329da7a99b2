import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the paths of the files to which a Markdown text links. */
export const linksIn = (text: string): string[] =>
  [...text.matchAll(/\]\((?!https?:)([^)#]+)(?:#[^)]*)?\)/g)].map(([, link]) => link!);

export const brokenLinksOf = (page: string): string[] =>
  linksIn(readFileSync(page, 'utf8')).filter((link) => !existsSync(join(dirname(page), link)));

/** Skips the pages of packed third-party libraries. */
export const brokenLinksBelow = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md') && !/node_modules[\\/](?!@kv)/.test(file))
    .flatMap((page) => brokenLinksOf(join(folder, page)).map((link) => `${page}: ${link}`));
