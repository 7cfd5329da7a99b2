import { fileErrorCode, isBlocked } from '../files/file-errors.js';
import { dataFileOf, joinPath } from '../format/file-names.js';
import { inChain, type Manifest } from '../format/manifest.js';
import type { FilePlace } from '../log/log-writer.js';
import type { Logger } from '../ports.js';

/** Removes the files that the manifest no longer counts on. Damaged ones are set aside for inspection. */
export async function releaseOldFiles(
  { fileSystem, directory }: Pick<FilePlace, 'fileSystem' | 'directory'>,
  manifest: Manifest,
  names?: readonly string[],
): Promise<void> {
  const all = names ?? (await fileSystem.list(directory));
  const old = all.filter((name) => {
    const file = dataFileOf(name);
    return file !== undefined && file.kind !== 'temporary' && !inChain(manifest, name);
  });
  if (old.length === 0) return;
  for (const name of old) {
    const path = joinPath(directory, name);
    if (manifest.quarantine.includes(name)) {
      await fileSystem.rename(path, joinPath(directory, `damaged-${name}`)).catch(unlessInTheWay);
    } else {
      await fileSystem.remove(path).catch(unlessInTheWay);
    }
  }
  await fileSystem.syncDirectory(directory);
}

/** Removes the files that a crash left unfinished. Nothing ever depended on them. */
export async function removeTemporaries(
  { fileSystem, directory }: Pick<FilePlace, 'fileSystem' | 'directory'>,
  names: readonly string[],
): Promise<void> {
  for (const name of names) {
    if (dataFileOf(name)?.kind !== 'temporary') continue;
    await fileSystem.remove(joinPath(directory, name)).catch(unlessInTheWay);
  }
}

/**
 * Renames log files that the manifest does not name yet, which hold nothing acknowledged. The log will need
 * their names, and would fail if a directory had one, since no file can be renamed over it. They are kept,
 * because only their owner knows whether they matter.
 */
export async function setStraysAside(
  { fileSystem, directory }: Pick<FilePlace, 'fileSystem' | 'directory'>,
  {
    names,
    logLast,
    logger,
  }: { readonly names: readonly string[]; readonly logLast: number; readonly logger: Logger | undefined },
): Promise<void> {
  for (const name of names) {
    const file = dataFileOf(name);
    if (file?.kind !== 'log' || file.sequence <= logLast) continue;
    const aside = `ignored-${name}`;
    logger?.warn({ directory, name, aside }, 'not named by the manifest, so nothing acknowledged: set aside');
    await fileSystem.rename(joinPath(directory, name), joinPath(directory, aside)).catch(unlessInTheWay);
  }
}

/** A directory in the place of a file is somebody else's: it is left alone. So is a file that another program holds. */
function unlessInTheWay(error: unknown): void {
  if (!isBlocked(error) && !directoryCodes.has(fileErrorCode(error) ?? '')) throw error;
}

/** macOS answers EPERM to the removal of a directory. */
const directoryCodes: ReadonlySet<string> = new Set([
  'EISDIR',
  'ENOTDIR',
  'ENOTEMPTY',
  'EEXIST',
  'EBUSY',
  'EPERM',
]);
