import { afterEach, expect, it } from '@jest/globals';
import { memberOf } from '@kv/hlc';
import { createLocalReplica, type LocalReplicaPorts, type Replica } from '@kv/replication';

import { createInMemoryCluster, type InMemoryCluster } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

it('rule *Ballots*: a node that is stopped between its promise and the record still takes the record', async () => {
  cluster = createInMemoryCluster(2);
  const stops: Promise<void>[] = [];
  // With two copies an update needs both nodes.
  const stoppingAtPromise =
    (id: string, self: number) =>
    (ports: LocalReplicaPorts): Replica => {
      const replica = createLocalReplica(ports);
      return {
        ...replica,
        readBatch: async (batch) => {
          const answers = await replica.readBatch(batch);
          if (batch.ballots?.some((ballot) => memberOf(ballot.node) !== self)) {
            stops.push(cluster.node(id).stop());
            await sleep(10);
          }
          return answers;
        },
      };
    };
  const options = { replicationFactor: 2, probeIntervalMs: 50, rebuildPauseMs: 50 };
  const nodes = await Promise.all(
    ['a', 'b'].map((id, index) =>
      cluster.start(id, options, { localReplica: stoppingAtPromise(id, index + 1) }),
    ),
  );
  await Promise.all(nodes.map((node) => node.serving()));

  const update = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
  const { after } = await nodes[0]!.coordinator.update({ key: Buffer.from('k'), update });

  expect(Buffer.from(after!.value!).toString()).toBe('1');
  expect(await Promise.all(stops)).toHaveLength(1);
});
