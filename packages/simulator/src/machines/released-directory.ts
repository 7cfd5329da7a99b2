import { scatteredFounding, writeNodeFile } from '@kv/node';
import type { MemoryFileSystem } from '@kv/testing';

import type { MachineFlags } from './machine-flags.js';

/**
 * Writes a founder's directory as release 0.1 leaves it. That release stores no owners: they follow from the
 * list of peers, in the scattered layout.
 */
export async function writeReleasedDirectory(
  files: MemoryFileSystem,
  flags: MachineFlags,
  founder: number,
): Promise<void> {
  const { id, dataDirectory, peers, partitions, replicationFactor } = flags;
  const shape = { peers: peers!, partitions: partitions!, replicationFactor: replicationFactor! };
  const directoryId = String(founder + 1).padStart(32, '0');
  await files.makeDirectory(dataDirectory);
  await writeNodeFile(dataDirectory, { ...shape, ...scatteredFounding(shape), id: id!, directoryId }, files);
}
