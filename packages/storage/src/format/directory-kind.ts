/** A node keeps its records in a subdirectory, so a node and an embedded store would each take the other's directory for empty. */
import { KvError } from '@kv/errors';

import { shellWord } from '../files/shell-word.js';
import type { FileSystem } from '../ports.js';
import { dataFileOf, manifestName } from './file-names.js';
import { readManifest } from './manifest.js';

/** Each list is enough to recognise a node. A single name is not, because an application may use it too. */
const namesOfNodes = [
  ['node.json', 'store'],
  ['node.json', 'view.json'],
  ['view.json', 'members.json', 'store'],
];

export const nodeDataAdvice =
  'Start kv-node on its data directory, and use @kv/client, or copy the entries into a new store as "Several writers at once" in the README of @kv/storage shows';

/** Refuses the data directory of a node, unless it holds an embedded store too. */
export function refuseNodeDirectory(directory: string, names: readonly string[]): void {
  if (names.includes(manifestName) || !holdsNode(names)) return;
  throw new KvError(
    'invalid-argument',
    `${directory} holds no embedded store, but the data of a node. ${nodeDataAdvice}`,
  );
}

/** Refuses the directory of a store as the data directory of a node, unless it holds a node too. */
export async function refuseStoreDirectory(
  fileSystem: FileSystem,
  directory: string,
  names: readonly string[],
): Promise<void> {
  if (!names.includes(manifestName) || holdsNode(names)) return;
  const manifest = await readManifest(fileSystem, directory).catch(() => undefined);
  // Other programs have files of that name too.
  if (manifest === undefined && names.every((name) => dataFileOf(name) === undefined)) return;
  throw new KvError(
    'invalid-argument',
    manifest?.retainTombstones === true
      ? `${directory} is the subdirectory "store" of a node: name the directory that holds node.json`
      : `${directory} holds an embedded store, which a node cannot serve. Start the node with another --data-dir, and copy the entries into it: kv storage dump ${shellWord(directory)} | kv import`,
  );
}

function holdsNode(names: readonly string[]): boolean {
  return namesOfNodes.some((needed) => needed.every((name) => names.includes(name)));
}
