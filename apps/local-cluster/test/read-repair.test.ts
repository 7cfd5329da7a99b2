import { beforeAll, describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { LocalCluster } from '../src/index.js';
import { eventually } from './eventually.js';
import { inFlight, range } from './in-flight.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';

/** There are so many keys that the occasional comparison after a read at ONE cannot repair them all by chance. */
const keys = range(30).map((i) => `key ${i}`);

const stage = createStage();
let cluster: LocalCluster;
let through: readonly [KvClient, KvClient, KvClient];

beforeAll(async () => {
  cluster = await stage.cluster();
  through = stage.clientOfEach(cluster) as [KvClient, KvClient, KvClient];
});

describe('read repair', () => {
  it('a replica that was down during a write has the new value after a quorum read', async () => {
    const sleeper = cluster.nodes[2]!;
    const ownCopies = () => inFlight(8, keys, (key) => through[2].get(key, { consistency: 'one' }));
    await inFlight(8, keys, (key) => through[0].put(key, 'old', { consistency: 'all' }));
    await sleeper.kill();
    await inFlight(8, keys, (key) => through[0].put(key, 'new'));
    // Check the stopped node's disk, because once the node runs, anti-entropy may be faster than any read.
    expect((await runKv(['storage', 'dump', sleeper.dataDirectory])).stdout).toContain('"old"');
    await startAgain([sleeper], through);

    await eventually('every copy is repaired', async () => {
      const read = await inFlight(8, keys, (key) => through[0].get(key));
      expect(read).toEqual(keys.map(() => 'new'));
      return (await ownCopies()).every((value) => value === 'new');
    });
  });
});
