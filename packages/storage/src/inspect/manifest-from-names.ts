import { undefinedIfUnreadable, withFile } from '../files/with-file.js';
import { dataFileOf, joinPath } from '../format/file-names.js';
import { firstManifest, type Manifest } from '../format/manifest.js';
import { headerOf } from '../recovery/search-log-end.js';
import type { ReadingPorts } from './inspection.js';

/**
 * Stands in for a manifest that is damaged or missing. It names the newest checkpoint, and all logs from its number on.
 *
 * @returns undefined if no log or checkpoint has a readable header
 */
export async function manifestFromNames(
  directory: string,
  names: readonly string[],
  { fileSystem }: Pick<ReadingPorts, 'fileSystem'>,
): Promise<Manifest | undefined> {
  const sequences = { snapshot: [0], log: [0] };
  let partitions: number | undefined;
  for (const name of names) {
    const file = dataFileOf(name);
    if (file === undefined || file.kind === 'temporary') continue;
    sequences[file.kind].push(file.sequence);
    const header = await withFile(fileSystem, joinPath(directory, name), headerOf).catch(
      undefinedIfUnreadable,
    );
    partitions ??= header?.partitions;
  }
  if (partitions === undefined) return undefined;
  const snapshot = Math.max(...sequences.snapshot);
  return {
    // Keeping tombstones is right for the files of an embedded store too, because its versions only grow.
    ...firstManifest({ partitions, retainTombstones: true }),
    snapshot,
    logFirst: Math.max(snapshot, 1),
    logLast: Math.max(...sequences.log),
    // The last run may have crashed, so the end of the newest log is searched for.
    running: { durability: 'os', boot: '' },
  };
}
