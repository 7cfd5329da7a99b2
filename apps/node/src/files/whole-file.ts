import type { FileSystem } from '@kv/storage';

/**
 * Replaces a small file atomically: it writes a temporary file, syncs it, renames it, and syncs the directory. After a crash
 * the file has either its old or its new content.
 */
export async function writeWholeFile(
  { directory, name }: { readonly directory: string; readonly name: string },
  bytes: Uint8Array,
  fileSystem: FileSystem,
): Promise<void> {
  const temporary = `${directory}/${name}.tmp`;
  const file = await fileSystem.create(temporary);
  try {
    let written = 0;
    while (written < bytes.length) written += await file.write(bytes.subarray(written), written);
    await file.sync();
  } finally {
    await file.close();
  }
  await fileSystem.rename(temporary, `${directory}/${name}`);
  await fileSystem.syncDirectory(directory);
}

/**
 * @param listed the names in the directory, if the caller has them already
 * @returns undefined if the file does not exist
 */
export async function readWholeFile(
  { directory, name }: { readonly directory: string; readonly name: string },
  fileSystem: FileSystem,
  listed?: readonly string[],
): Promise<Uint8Array | undefined> {
  const names = listed ?? (await fileSystem.list(directory));
  if (!names.includes(name)) return undefined;
  const file = await fileSystem.openForRead(`${directory}/${name}`);
  try {
    const bytes = new Uint8Array(Math.min(await file.size(), fileBytesMax));
    let filled = 0;
    while (filled < bytes.length) {
      const count = await file.read(bytes.subarray(filled), filled);
      if (count === 0) break;
      filled += count;
    }
    return bytes.subarray(0, filled);
  } finally {
    await file.close();
  }
}

/** Bounds how much of a foreign file a start reads. It is far above what 65,535 members need. */
const fileBytesMax = 16 * 1024 * 1024;
