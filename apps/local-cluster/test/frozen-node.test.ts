import { expect, it, jest } from '@jest/globals';

import { countDuring } from './counting.js';
import { range } from './in-flight.js';
import { startSecuredCluster } from './secured-cluster.js';
import { ampleMs, createStage } from './stage.js';

jest.setTimeout(300_000);

const stage = createStage();

it('increments leave a process that is stopped by SIGSTOP, locks survive it, and nothing counts twice when it goes on', async () => {
  const { endpoints, nodes, credentials } = await startSecuredCluster(stage);
  // An operation that stayed at the frozen node would outlast the test.
  const clients = [true, false].map((routing) =>
    stage.client(endpoints, { ...credentials, routing, timeoutMs: 600_000 }),
  );
  const keys = range(8).map((index) => `counter/${index}`);
  const locks = await Promise.all(keys.map((key) => clients[0]!.lock(`lock/${key}`, { ttlMs: ampleMs })));
  const { partitions } = await clients[0]!.describe();
  const home = nodes[partitions[0]![0]! - 1]!;

  await countDuring(clients, keys, async () => {
    process.kill(home.pid!, 'SIGSTOP');
    for (const round of range(5))
      await Promise.all(
        clients.flatMap((client, index) => keys.map((key) => client.increment(`${key}/${index}/${round}`))),
      );
    await Promise.all(locks.map((lock) => lock.release()));
    process.kill(home.pid!, 'SIGCONT');
    await Promise.all(keys.map((key) => clients[0]!.get(key, { consistency: 'all' })));
  });

  expect(locks.filter(({ signal }) => signal.aborted)).toEqual([]);
});
