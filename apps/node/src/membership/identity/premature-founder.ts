/**
 * A node with an empty directory founds the cluster of its list if no peer answers (rule *Bootstrap*). That was premature if the peers were
 * only down, and have a cluster already: their cluster has another id once its members differ from its founders. Such a founder
 * would wait for its peers for ever, so it gives way, and joins their cluster with its next start.
 */
import { memberNumbered } from '@kv/membership';
import type { StorageEngine } from '@kv/storage';

import { connectTimeoutMs } from '../../limits.js';
import type { NodePorts } from '../../ports.js';
import type { MembershipStatus } from '../admission/membership-status.js';
import type { PeerCalls } from '../peer-calls.js';
import type { Dismissal } from '../views/view-file.js';
import type { ViewKeeper } from '../views/view-keeper.js';
import type { NodeIdentity } from './node-file.js';

export interface FounderParts {
  readonly identity: NodeIdentity;
  readonly engine: StorageEngine;
  readonly views: ViewKeeper;
  readonly membership: MembershipStatus;
  readonly peers: PeerCalls;
}

/** Returns whether this node can forget its cluster without a loss: it has stored nothing, and nothing shows that the cluster ever served. */
export function mayBePremature({ engine, views, membership }: FounderParts): boolean {
  return (
    !membership.wasAdmitted() && views.epoch === 1 && engine.incarnation === 1 && engine.logSequence === 0
  );
}

export function dismissalToJoin(address: string): Dismissal {
  return {
    reason: 'refounded',
    join: address,
    message: `the peer at ${address} has a cluster already: this node gives up the one that it has founded, and joins that one when it starts again`,
  };
}

/**
 * Asks the peers that refuse this node's probes. A cluster calls its members, but a newcomer has to find it in this way.
 *
 * @returns the address of a peer that serves another cluster
 */
export async function findServingPeer(
  parts: FounderParts & Pick<NodePorts, 'transport'>,
): Promise<string | undefined> {
  const { identity, views, peers, transport } = parts;
  const addresses = peers.failing().map((member) => memberNumbered(views.view, member)!.address);
  const statuses = await Promise.all(
    addresses.map(async (address) => {
      const connection = transport.connect(address);
      await connection.connectAhead?.();
      const status = await connection.status?.({}, { timeoutMs: connectTimeoutMs }).catch(() => undefined);
      connection.close();
      return status;
    }),
  );
  // Founders whose lists differ never serve, so they do not give way to each other.
  return addresses.find(
    (_, index) => statuses[index]?.serving && statuses[index].clusterId !== identity.clusterId,
  );
}
