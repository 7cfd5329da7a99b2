/** Stores and reads the files of a destination, and checks each against the checksum in its name. */
import { messageOf, UnreadableInputError } from '../errors.js';
import type { Destination } from './destination.js';
import { checksumOf, type SealedFile, type StoredFile } from './files.js';

/** A file has a wrong checksum. If there is a cause, the file could not be fetched, and may well be intact. */
export class DamagedFileError extends UnreadableInputError {
  readonly file: string;

  constructor(file: string, cause?: unknown) {
    const problem =
      cause === undefined ? 'is damaged: its checksum is wrong' : `cannot be read: ${messageOf(cause)}`;
    super(`the file ${file} ${problem}`, { cause });
    this.file = file;
  }
}

/** Stores a file, and reads it back. A file that comes back damaged is deleted, where that is allowed. */
export async function storeChecked(destination: Destination, file: SealedFile): Promise<void> {
  if (file.label !== undefined) await destination.write(file.label, Buffer.alloc(0));
  await destination.write(file.name, file.bytes);
  await readChecked(destination, file).catch(async (error: unknown) => {
    if ((error as DamagedFileError).cause === undefined)
      await destination.delete(file.name).catch(() => undefined);
    throw error;
  });
}

/** Returns the bytes of a file as they are stored. @throws DamagedFileError */
export async function readChecked(
  destination: Destination,
  { name }: Pick<StoredFile, 'name'>,
): Promise<Buffer> {
  const bytes = await destination.read(name).catch((cause: unknown) => {
    throw new DamagedFileError(name, cause);
  });
  const stem = name.slice(0, name.lastIndexOf('_'));
  if (name.startsWith(`${stem}_${checksumOf(stem, bytes)}.`)) return bytes;
  throw new DamagedFileError(name);
}

export interface Reading {
  readonly destination: Destination;
  readonly signal: AbortSignal;
}

const filesAhead = 8;

/** Yields each file with its `readChecked`. The next ones are fetched meanwhile, because a day of changes has thousands of small files. */
export function* readEach<File extends Pick<StoredFile, 'name'>>(
  files: Iterable<File>,
  { destination, signal }: Reading,
): Generator<{ readonly file: File; readonly bytes: Promise<Buffer> }, void> {
  const ahead: { file: File; bytes: Promise<Buffer> }[] = [];
  for (const file of files) {
    signal.throwIfAborted();
    const bytes = readChecked(destination, file);
    bytes.catch(() => undefined); // The failure is thrown when the file's turn comes.
    ahead.push({ file, bytes });
    if (ahead.length === filesAhead) yield ahead.shift()!;
  }
  while (ahead.length > 0) {
    signal.throwIfAborted();
    yield ahead.shift()!;
  }
}
