import { KvError } from '@kv/errors';

import type { Replica } from '../messages/replica.js';

/**
 * Wraps a replica for the requests of one epoch, and refuses them once its member is in another (rule *Epochs*). The check and the access
 * to the records happen in one turn. So a merge in the next epoch finds everything that the replica stored in this one.
 */
export function replicaOfEpoch(replica: Replica, isCurrent: () => boolean): Replica {
  const refused = (): Promise<never> =>
    Promise.reject(
      new KvError('wrong-epoch', 'the members of the cluster have changed', { outcome: 'not-applied' }),
    );
  return {
    writeBatch: (batch) => (isCurrent() ? replica.writeBatch(batch) : refused()),
    repairBatch: (batch) => (isCurrent() ? replica.repairBatch(batch) : refused()),
    readBatch: (batch) => (isCurrent() ? replica.readBatch(batch) : refused()),
    scanPartition: (operation) => (isCurrent() ? replica.scanPartition(operation) : refused()),
    digest: (operation) => (isCurrent() ? replica.digest(operation) : refused()),
    compare: (operation) => (isCurrent() ? replica.compare(operation) : refused()),
    // A range is read over several turns, so the epoch is checked again afterwards.
    readRange: async (operation) => {
      const page = await (isCurrent() ? replica.readRange(operation) : refused());
      return isCurrent() ? page : refused();
    },
  };
}
