import { afterEach, expect, it } from '@jest/globals';

import { createInMemoryCluster, type InMemoryCluster } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const ids = ['a', 'b', 'c'];
const write = { key: Buffer.from('key'), value: Buffer.from('value'), ttlMs: 0, wantPrevious: false };
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

it('goes on with its lead after a restart of all members, although one has run alone for longer than that lead', async () => {
  cluster = createInMemoryCluster(3);
  await Promise.all(ids.map((id) => cluster.start(id)));
  for (const aheadMs of [0, 20_000, 0]) {
    for (const id of ids) cluster.setClock(id, aheadMs);
    await sleep(4_000);
  }
  for (const id of ['b', 'c']) await cluster.node(id).stop({ drainMs: 0 });
  await sleep(30_000);
  await cluster.node('a').coordinator.put({ ...write, consistency: 'one' });
  await cluster.node('a').stop({ drainMs: 0 });

  await Promise.all(ids.map((id) => cluster.start(id)));
  await sleep(4_000);
  await cluster.node('a').coordinator.put({ ...write, consistency: 'all' });
  for (const id of ids) expect((await cluster.status(id)).leadMs / 1_000).toBeCloseTo(20, 0);
});
