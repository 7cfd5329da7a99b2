import { KvError } from '@kv/errors';

import type { Replica } from '../messages/replica.js';

/**
 * A replica as requests of one epoch see it: once its member is in another, it refuses them (rule 21). Nothing lies between the check
 * and the look at the records, so whoever merges from it in the next epoch finds all that it took in this one.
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
    // Its look takes several turns.
    readRange: async (operation) => {
      const page = await (isCurrent() ? replica.readRange(operation) : refused());
      return isCurrent() ? page : refused();
    },
  };
}
