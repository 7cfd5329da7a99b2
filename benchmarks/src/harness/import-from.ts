import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Imports a package of a checkout that has been built. */
export function importFrom(root: string, path: string): Promise<unknown> {
  return import(pathToFileURL(resolve(root, path, 'dist/index.js')).href);
}
