import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

import { savedText } from '@kv/arguments';

import type { CliIo, NewFile } from '../io.js';

/** Reads a text file, or returns undefined if it does not exist. Error messages call the file `name`. */
export async function readText(io: CliIo, path: string, name = path): Promise<string | undefined> {
  try {
    return savedText(await buffer((await io.openFile(path)).stream), name);
  } catch (error) {
    const { code, errno } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw errno === undefined
      ? error
      : new Error(`${name} cannot be read (${String(code)})`, { cause: error });
  }
}

export interface TextFile {
  readonly path: string;
  readonly text: string;
  readonly isSecret: boolean;
}

/**
 * Replaces each file atomically, since a running node may read it at any moment. No file changes before all are written, so a full
 * disk cannot separate a certificate from its key.
 */
export async function writeTexts(io: CliIo, texts: readonly TextFile[]): Promise<void> {
  const files: NewFile[] = [];
  try {
    for (const { path, text, isSecret } of texts) {
      const file = await io.createFile(path, { isSecret });
      files.push(file);
      await pipeline([text], file.stream);
    }
    for (const file of files) await file.commit();
  } catch (error) {
    for (const file of files) await file.discard();
    throw error;
  }
}

/** Runs an edit of these files while no other command edits them. */
export async function editing<T>(io: CliIo, paths: readonly string[], edit: () => Promise<T>): Promise<T> {
  const release = await io.lockFiles?.(paths);
  try {
    return await edit();
  } finally {
    await release?.();
  }
}
