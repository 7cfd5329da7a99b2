import type { FileSystem, ReadableFile } from '../ports.js';
import { fileErrorCode } from './file-errors.js';

/** Keeps a file open while the task runs. */
export async function withFile<Result>(
  fileSystem: Pick<FileSystem, 'openForRead'>,
  path: string,
  task: (file: ReadableFile, fileBytes: number) => Promise<Result>,
): Promise<Result> {
  const file = await fileSystem.openForRead(path);
  try {
    return await task(file, await file.size());
  } finally {
    // Nothing was written, so a failure to close the file does not matter.
    await file.close().catch(() => undefined);
  }
}

/** Why a file cannot be read, if that is damage to the data; undefined for every other error. */
export function unreadableReason(error: unknown): string | undefined {
  switch (fileErrorCode(error)) {
    case 'ENOENT':
      return 'it is missing';
    case 'EIO':
      return 'the disk cannot read it';
    default:
      return undefined;
  }
}

/** Returns whether the disk failed to read a file that exists. Such an error may pass. */
export function isReadError(error: unknown): boolean {
  return fileErrorCode(error) === 'EIO';
}

/** Ignores an unreadable file, which is reported when its records are read. */
export function undefinedIfUnreadable(error: unknown): undefined {
  if (unreadableReason(error) === undefined) throw error;
  return undefined;
}
