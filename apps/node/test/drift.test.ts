import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { type InMemoryCluster, startInMemoryCluster } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const key = Buffer.from('key');
let cluster: InMemoryCluster;

beforeEach(async () => {
  cluster = await startInMemoryCluster(3);
  await sleep(2_000);
});
afterEach(() => cluster.stop());

/** Writes through node a. An update runs there as if it had been forwarded. */
function write(kind: 'quorum' | 'linearizable' | 'all' | 'update', ttlMs: number): Promise<unknown> {
  const { coordinator } = cluster.node('a');
  if (kind !== 'update')
    return coordinator.put({ key, value: key, ttlMs, consistency: kind, wantPrevious: false });
  const update = { kind: 'increment', by: 1n, ttlMs } as const;
  return new Promise((resolve, reject) =>
    coordinator.submit.forwarded({ key, update }, {}, { resolve, reject }),
  );
}

describe.each(['quorum', 'linearizable', 'all', 'update'] as const)('rule 17: a write (%s)', (kind) => {
  it('is not acknowledged with a lifetime that a slow clock has shortened, and that clock is fenced', async () => {
    for (const id of ['b', 'c']) cluster.setDrift(id, 2_000);
    const [{ status }] = await Promise.allSettled([write(kind, 3_000)]);
    await sleep(20);
    const { serving } = await cluster.status('a');
    await sleep(2_000);
    const { found } = await cluster.node('b').coordinator.get({ key, consistency: 'quorum' });
    expect({ found, serving }).toEqual({ found: status === 'fulfilled', serving: false });
  });

  it.each(['b', 'c'])('succeeds with a lifetime while the clock of %s is fast', async (id) => {
    cluster.setDrift(id, 2_000);
    await expect(write(kind, 3_000)).resolves.toBeDefined();
  });
});

it.each(['quorum', 'linearizable', 'update'] as const)(
  'rule 17: a write (%s) without a lifetime succeeds while one owner is down and another is fast',
  async (kind) => {
    await cluster.node('c').stop({ drainMs: 0 });
    cluster.setDrift('b', 2_000);
    await expect(write(kind, 0)).resolves.toBeDefined();
  },
);
