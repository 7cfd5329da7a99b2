import { cpSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { pathFromRoot, root } from '../run/workspace.mjs';

/** Every package's `files` include `dist`. */
const pagesFolder = 'dist/pages';

/** This matches a block of code, which stays as it is, or a link to a file of the project. */
const codeOrLink = /^```[^]*?^```|(!?)\[([^\]\n]*)\]\((?!https?:|#)([^)#\s]+)(#[^)]*)?\)/gm;

const isFile = (path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile() === true;

/**
 * Writes the README of a package into its packed copy, and adds the files to which it links. The project has no address on the
 * web, so only such copies let the links work in `node_modules`. A link to anything that is not packed becomes plain text.
 *
 * @param {string} folder the package in the workspace
 * @param {string} target the folder that holds its packed files
 */
export function packPages(folder, target) {
  const readme = posix.join(pathFromRoot(folder), 'README.md');
  const read = (page) => readFileSync(join(root, page), 'utf8');
  const resolve = (page, link) => posix.join(posix.dirname(page), link);

  /** This maps each path from the root to the path in the packed copy. */
  const places = new Map([[readme, 'README.md']]);
  for (const [, , , link] of read(readme).matchAll(codeOrLink)) {
    if (link === undefined || !isFile(resolve(readme, link))) continue;
    const isPacked = !link.startsWith('../') && existsSync(join(target, link));
    places.set(resolve(readme, link), isPacked ? link : posix.join(pagesFolder, resolve(readme, link)));
  }

  for (const [path, place] of places) {
    cpSync(join(root, path), join(target, place));
    if (!/\.md$/.test(path)) continue;
    const text = read(path).replaceAll(codeOrLink, (whole, imageMark, title, link, anchor = '') => {
      if (link === undefined) return whole;
      const linked = places.get(resolve(path, link));
      if (linked === undefined) return title;
      return `${imageMark}[${title}](${posix.relative(posix.dirname(place), linked)}${anchor})`;
    });
    writeFileSync(join(target, place), text);
  }
}
