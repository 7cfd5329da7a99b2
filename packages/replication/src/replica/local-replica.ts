import type { Replica } from '../messages/replica.js';
import { LocalGuard } from './local-guard.js';
import type { LocalReplicaPorts } from './local-ports.js';
import { LocalReads } from './local-reads.js';
import { LocalWrites } from './local-writes.js';

/**
 * Creates the local replica. The node's internal service answers from it, and the coordinator calls it without a
 * network.
 *
 * Every reply waits for what it shows to be durable (rule *Durable reads*), so that a crash takes back nothing that was read or
 * acknowledged.
 */
export function createLocalReplica(ports: LocalReplicaPorts): Replica {
  const guard = new LocalGuard(ports);
  const writes = new LocalWrites(ports, guard);
  const reads = new LocalReads(ports, guard);
  return {
    writeBatch: (batch) => writes.write(batch),
    repairBatch: (batch) => writes.repair(batch),
    readBatch: (batch) => reads.read(batch),
    scanPartition: (operation) => reads.scanPartition(operation),
    readRange: (operation) => reads.readRange(operation),
    digest: (operation) => reads.digest(operation),
    compare: (operation) => Promise.resolve(reads.compare(operation)),
  };
}
