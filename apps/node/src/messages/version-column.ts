/** Concatenates the versions, each as a timestamp (8 bytes, little-endian) and a node (4 bytes). A missing version is all zeros. */
import type { Version } from '@kv/hlc';
import { versionBytes, writeVersion } from '@kv/replication';

import { checkedTimestamp } from './message-header.js';

export function fromVersions(versions: readonly (Version | undefined)[]): Buffer {
  // `allocUnsafe` takes its memory from the pool, which `alloc` does not.
  const column = Buffer.allocUnsafe(versions.length * versionBytes).fill(0);
  for (let index = 0; index < versions.length; index += 1) {
    const version = versions[index];
    if (version !== undefined) writeVersion(column, index, version);
  }
  return column;
}

/** @throws RangeError if the column is cut short, and ReplicaUnreachable if it holds an invalid timestamp */
export function versionAt(column: Buffer, index: number): Version {
  const offset = index * versionBytes;
  const low = column.readUInt32LE(offset);
  const timestamp = checkedTimestamp(column.readUInt32LE(offset + 4) * 0x1_0000_0000 + low);
  return { timestamp, node: column.readUInt32LE(offset + 8) };
}

/** @throws the same errors as `versionAt` */
export function toVersions(column: Buffer, count: number): Version[] {
  const versions = [];
  for (let index = 0; index < count; index += 1) versions.push(versionAt(column, index));
  return versions;
}
