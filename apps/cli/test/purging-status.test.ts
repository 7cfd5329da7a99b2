import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';
import type { NodeStatus } from '@kv/client';

import { FakeStore, runCli } from './fake-io.js';

it('kv status says who holds purging up, in the words that docs/OPERATING.md shows', async () => {
  const page = readFileSync(new URL('../../../docs/OPERATING.md', import.meta.url), 'utf8');
  const [shown] = /^node1: purging .*$/m.exec(page)!;
  const blockers = [{ id: 'node3', reason: 'away', durationMs: 125 * 60_000 }];
  const status: NodeStatus = {
    ...{ id: 'node1', version: '0.1.0', uptimeMs: 1, serving: true, durability: 'always', serverTimeMs: 1 },
    ...{
      keys: 0,
      tombstones: 1,
      memoryBytes: 1,
      memoryBytesMax: 2 ** 30,
      logBytes: 1,
      damagedPartitions: [],
    },
    purging: { remainderBytes: 712.4 * 2 ** 20, purgedRecords: 0, blockers },
  };
  const store = new FakeStore();
  store.statuses = { 'a:1': status };
  const { stdout } = await runCli(store, ['status', '--endpoints', 'a:1']);
  expect(stdout.split('\n')).toContain(shown);
});
