import { join } from 'node:path';

import type { DirectoryInspection } from '@kv/storage';

import type { CliIo } from '../io.js';

/** A node keeps its records in the subdirectory `store` of its data directory. The user may name either of the two. */
export async function inspectStore(
  { inspect }: Pick<CliIo, 'inspect'>,
  directory: string,
): Promise<DirectoryInspection> {
  const found = await inspect(directory);
  const isNodes =
    found.manifest === undefined &&
    found.salvage === undefined &&
    found.files.some(({ name }) => name === 'node.json' || name === 'view.json');
  return isNodes ? inspect(join(directory, 'store')) : found;
}
