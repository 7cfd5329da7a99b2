import { KvError } from '@kv/errors';

import { manifestName } from './file-names.js';

/** LevelDB, RocksDB and Pebble give these names to their manifests and tables. */
const levelDbName = /^(MANIFEST-\d{6,}|\d{6,}\.(ldb|sst))$/;

/** Earlier releases made stores and nodes beside the files of LevelDB, and these must still open. */
const ownNames = [manifestName, 'node.json'];

/** Refuses the directory of a LevelDB database, which would otherwise open as an empty store. */
export function refuseLevelDb(directory: string, names: readonly string[]): void {
  const foreign = names.find((name) => levelDbName.test(name));
  if (foreign === undefined || ownNames.some((name) => names.includes(name))) return;
  throw new KvError(
    'corrupt',
    `${directory} holds a LevelDB or RocksDB database (${foreign}), whose format this store cannot read: open another directory, and copy the data into it as the README of @kv/level shows`,
  );
}
