import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

import { savedText } from '@kv/arguments';

import type { CliIo } from './io.js';

/** Undefined: there is no such file. */
export async function readText(io: CliIo, path: string): Promise<string | undefined> {
  try {
    return savedText(await buffer((await io.openFile(path)).stream), path);
  } catch (error) {
    const { code, errno } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw errno === undefined
      ? error
      : new Error(`${path} cannot be read (${String(code)})`, { cause: error });
  }
}

/** All at once, since a running node may read it at any moment. */
export async function writeText(
  io: CliIo,
  { path, text, isSecret }: { readonly path: string; readonly text: string; readonly isSecret: boolean },
): Promise<void> {
  const file = await io.createFile(path, { isSecret });
  try {
    await pipeline([text], file.stream);
    await file.commit();
  } catch (error) {
    await file.discard();
    throw error;
  }
}
