import { beforeAll, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { LocalNode } from '../src/index.js';
import { countDuring, failuresOf } from './counting.js';
import { range } from './in-flight.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { transferDuring } from './transferring.js';

jest.setTimeout(300_000);

const stage = createStage();
let cluster: SecuredCluster;
let counters: KvClient[];

beforeAll(async () => {
  cluster = await startSecuredCluster(stage);
  // Without routing a client sends updates to any node, which forwards them.
  counters = [true, true, false, false].map((routing) =>
    stage.client(cluster.endpoints, { ...cluster.credentials, routing }),
  );
});

it('no operation fails and no increment is lost or repeated while every node is restarted in turn, without a pause', async () => {
  const client = stage.client(cluster.endpoints, cluster.credentials);
  // The first restart has to meet open connections, as the later ones do.
  await Promise.all([client, ...counters].map((each) => each.ready({ timeoutMs: 60_000 })));
  const load = { isOver: false, operations: 0 };
  const workers = range(8).map(async (worker) => {
    for (let round = 0; !load.isOver; round += 1) {
      const key = `${worker}/${round % 20}`;
      await client.put(key, String(round));
      expect(await client.get(key)).toBe(String(round));
      load.operations += 2;
      await new Promise((resolve) => setTimeout(resolve, 40));
    }
  });
  const counting = countDuring(counters, keysOf('stopped'), () => restartInTurn((node) => node.stop()));
  const [tallies] = await Promise.all([counting.finally(() => (load.isOver = true)), ...workers]);
  expect(failuresOf(tallies)).toEqual([]);
  expect(load.operations).toBeGreaterThan(100);
});

it('counters hold every acknowledged increment, and none twice, while every node is killed in turn', async () => {
  await countDuring(counters, keysOf('killed'), () => restartInTurn((node) => node.kill()));
});

it('no commit fails or ends unknown while every node is restarted in turn by SIGTERM', async () => {
  const transfers = await transferDuring(counters.slice(1, 3), 'bank', () =>
    restartInTurn((node) => node.stop()),
  );
  expect([...transfers.unknown, ...transfers.notApplied]).toEqual([]);
});

function keysOf(prefix: string): string[] {
  return range(8).map((index) => `${prefix}/${index}`);
}

async function restartInTurn(end: (node: LocalNode) => Promise<void>): Promise<void> {
  for (const node of cluster.nodes) {
    await end(node);
    node.start();
    await node.waitUntilServing();
  }
}
