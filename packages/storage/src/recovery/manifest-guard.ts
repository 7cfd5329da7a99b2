import { hasCode, type KvError } from '@kv/errors';

import { DirectoryLostError } from '../files/directory-lost.js';
import { isDenied } from '../files/file-errors.js';
import { joinPath, manifestName } from '../format/file-names.js';
import { formatManifest, type OwnManifests, readManifest } from '../format/manifest.js';
import type { FileSystem } from '../ports.js';

export interface ManifestGuard extends OwnManifests {
  /** It creates, renames and removes files only while the manifest is the store's own, or is missing. */
  readonly fileSystem: FileSystem;
}

/**
 * Keeps a running store from destroying files that were put into its directory, such as a restored backup.
 *
 * A manifest with a known stamp is not read again. That saves time, and a process that has dropped its privileges
 * may be unable to read its own manifest.
 *
 * @param fileSystem is the file system of `ownDirectory`
 * @returns undefined if the file system cannot tell whether a file has changed
 */
export function guardManifest(
  fileSystem: FileSystem,
  directory: string,
  onLost?: (error: KvError) => void,
): ManifestGuard | undefined {
  const { stampOf } = fileSystem;
  if (stampOf === undefined || fileSystem.pinDirectory === undefined) return undefined;
  let known: { readonly text: string; readonly stamp: string | undefined }[] = [];

  const isOwnOrMissing = async (): Promise<boolean> => {
    const present = await stampOf(joinPath(directory, manifestName));
    if (present === undefined || known.some(({ stamp }) => stamp === present)) return true;
    try {
      const found = await readManifest(fileSystem, directory);
      return found === undefined || known.some(({ text }) => text === formatManifest(found));
    } catch (error) {
      if (hasCode(error, 'corrupt') || isDenied(error)) return false;
      throw error;
    }
  };

  async function guarded<Result>(operation: () => Promise<Result>): Promise<Result> {
    const knownBefore = known;
    if (await isOwnOrMissing()) return operation();
    // The store has replaced its manifest during the check, which may have seen the earlier one.
    if (known !== knownBefore) return guarded(operation);
    const error = new DirectoryLostError(directory, 'overwritten');
    onLost?.(error);
    throw error;
  }

  return {
    fileSystem: {
      ...fileSystem,
      create: (path, options) => guarded(() => fileSystem.create(path, options)),
      rename: (from, to) => guarded(() => fileSystem.rename(from, to)),
      remove: (path) => guarded(() => fileSystem.remove(path)),
    },
    async add(manifest, path) {
      const stamp = await stampOf(path);
      known.push({ text: formatManifest(manifest), stamp });
    },
    forgetEarlier() {
      known = known.slice(-1);
    },
  };
}
