import { scatteredFounding, writeNodeFile } from '@kv/node';
import type { MemoryFileSystem } from '@kv/testing';

import type { MachineFlags } from './machine.js';

/** A founder's directory as the first release leaves it: the owners are stored nowhere, and follow from the list as scattered ones. */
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
