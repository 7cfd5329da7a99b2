import type { FileSystem, WritableFile } from '../ports.js';
import { joinPath, temporarySuffix } from './file-names.js';

/** Writes all of `bytes`, however few of them the system takes at a time. */
export async function writeFully(file: WritableFile, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const count = await file.write(bytes.subarray(done), position + done);
    if (count <= 0) throw new Error('the file system took no bytes');
    done += count;
  }
}

/** One gather write takes at most this many parts (IOV_MAX). */
export const writePartsMax = 1024;

/** Writes all of the parts, laid end to end; none of them is empty. */
export async function writePartsFully(
  file: WritableFile,
  parts: readonly Uint8Array[],
  position: number,
): Promise<void> {
  let left = parts;
  for (let at = position; left.length > 0;) {
    const piece = left.length > writePartsMax ? left.slice(0, writePartsMax) : left;
    const count = await file.writev(piece, at);
    if (count <= 0) throw new Error('the file system took no bytes');
    at += count;
    left = without(left, count);
  }
}

/** Returns the parts without their first `bytes` bytes. */
function without(parts: readonly Uint8Array[], bytes: number): readonly Uint8Array[] {
  let taken = bytes;
  for (let index = 0; index < parts.length; index += 1) {
    const part = parts[index]!;
    if (taken < part.length) {
      return taken === 0 ? parts.slice(index) : [part.subarray(taken), ...parts.slice(index + 1)];
    }
    taken -= part.length;
  }
  return [];
}

export interface NewFile {
  readonly directory: string;
  readonly name: string;
  /** The option is passed on to the file system's `create`. */
  readonly syncsWrites?: boolean | undefined;
}

/**
 * Makes a file that after any crash is either absent (or as it was before) or whole: written under a temporary name,
 * synced, renamed, and the name synced.
 *
 * @returns what `fill` returns, and the file, still open
 */
export async function createWhole<Result>(
  fileSystem: FileSystem,
  { directory, name, syncsWrites }: NewFile,
  fill: (file: WritableFile, temporaryPath: string) => Promise<Result>,
): Promise<{ readonly file: WritableFile; readonly result: Result }> {
  const temporaryPath = joinPath(directory, name + temporarySuffix);
  const file = await fileSystem.create(temporaryPath, { syncsWrites });
  try {
    const result = await fill(file, temporaryPath);
    await fileSystem.rename(temporaryPath, joinPath(directory, name));
    await fileSystem.syncDirectory(directory);
    return { file, result };
  } catch (error) {
    // Best effort: the next opening removes what stays behind. Only the first error is reported.
    await file.close().catch(() => undefined);
    await fileSystem.remove(temporaryPath).catch(() => undefined);
    throw error;
  }
}
