/**
 * `node.json`, the file by which a data directory remembers whose it is.
 *
 * It is written before the first use of the directory: to a temporary name, synced, renamed, directory synced. So
 * it is either absent or complete, and `digest` tells a file that was edited or has rotted: a node that came up under
 * another number would issue versions that are not its own (protocol rules 17, 22).
 */
import { KvError } from '@kv/errors';
import type { FileSystem } from '@kv/storage';

import { isNodeId } from '../../configuration/peer-list.js';
import { openSealedJson, sealJson } from '../../files/sealed-json.js';
import { readWholeFile, writeWholeFile } from '../../files/whole-file.js';
import { memberNumberOf } from '../views/members.js';
import { clusterIdOf, type ClusterShape } from './cluster-identity.js';

/** `peers` are the founders of the cluster; none for a member that came later, whose view is in `view.json` alone. */
export interface NodeIdentity extends ClusterShape {
  readonly clusterId: string;
  readonly id: string;
  /** 32 hexadecimal digits, drawn when the directory was made: tells a new one from one that was wiped (rule 15). */
  readonly directoryId: string;
  /** Absent where a list founded the cluster: number and cluster id follow from that. */
  readonly number?: number | undefined;
  /** The list founded the cluster with few replica sets. */
  readonly isGrouped?: true | undefined;
}

const name = 'node.json';
/** Without `number`, as the first release writes it, … */
const listFormat = 2;
/** … and with it. */
const numberFormat = 3;

/** @returns undefined for a directory that no node has used yet */
export async function readNodeFile(
  directory: string,
  fileSystem: FileSystem,
): Promise<NodeIdentity | undefined> {
  const bytes = await readWholeFile({ directory, name }, fileSystem);
  if (bytes === undefined) return undefined;
  const identity = decode(bytes);
  if (identity !== undefined) return identity;
  throw new KvError(
    'corrupt',
    `${directory}/${name} is damaged: it does not say any more whose data this is`,
  );
}

export async function writeNodeFile(
  directory: string,
  identity: NodeIdentity,
  fileSystem: FileSystem,
): Promise<void> {
  const { clusterId, id, directoryId, replicationFactor, partitions, peers, number, isGrouped } = identity;
  // From `peers` an earlier release would compute scattered owners, if view.json were missing. Without them it refuses to start.
  const origin = isGrouped
    ? { peers: [], number: memberNumberOf(identity), groupedPeers: peers }
    : { peers, number };
  const format = origin.number === undefined ? listFormat : numberFormat;
  const fields = { format, clusterId, id, directoryId, replicationFactor, partitions, ...origin };
  await writeWholeFile({ directory, name }, sealJson(fields), fileSystem);
}

function decode(bytes: Uint8Array): NodeIdentity | undefined {
  const fields = openSealedJson(bytes);
  if (fields === undefined) return undefined;
  const { format: found, groupedPeers, ...rest } = fields;
  if (found !== listFormat && found !== numberFormat) {
    throw new KvError(
      'unimplemented',
      `${name} has format ${String(found)}, expected ${listFormat} or ${numberFormat}`,
    );
  }
  // The digest says that these are the fields which were written; the checks below pair with it.
  const grouped =
    groupedPeers === undefined ? {} : { peers: groupedPeers, number: undefined, isGrouped: true };
  const identity = { ...rest, ...grouped } as unknown as NodeIdentity;
  const intact =
    isNodeId(identity.id) && (found === numberFormat || identity.clusterId === clusterIdOf(identity));
  return intact ? identity : undefined;
}
