import type { Connection, SystemName } from './system.js';

/** Imports only the client that is measured. The others would enlarge the heap, and so lengthen each garbage collection. */
export async function openConnection(system: SystemName, endpoints: readonly string[]): Promise<Connection> {
  switch (system) {
    case 'kv':
      return (await import('./kv.js')).openKv(endpoints);
    case 'kv-quorum':
      return (await import('./kv.js')).openKv(endpoints, 'quorum');
    case 'ioredis':
      return (await import('./ioredis.js')).openIoredis(endpoints);
    case 'etcd':
      return (await import('./etcd.js')).openEtcd(endpoints);
    case 'floor':
      return (await import('./floor.js')).openFloor(endpoints);
  }
}
