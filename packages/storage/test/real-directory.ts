/** Helpers for tests of stores on the real file system. */
import * as fs from 'node:fs';
import { join } from 'node:path';

import { expect } from '@jest/globals';

import { open } from '../src/index.js';

export const lost: Record<string, unknown> = {
  code: 'internal',
  message: expect.stringContaining('no longer the directory that was opened'),
};

export function filesIn(directory: string): Record<string, string> {
  const entries = fs.readdirSync(directory, { withFileTypes: true });
  const contentOf = (entry: fs.Dirent): string =>
    entry.isFile() ? fs.readFileSync(join(directory, entry.name), 'hex') : '';
  return Object.fromEntries(entries.map((entry) => [entry.name, contentOf(entry)]));
}

export async function storeWith(directory: string, value: string) {
  const store = await open(directory);
  await store.put('key', value);
  return store;
}

export async function valueIn(directory: string): Promise<string | undefined> {
  const store = await open(directory);
  const value = store.get('key');
  await store.close();
  return value;
}
