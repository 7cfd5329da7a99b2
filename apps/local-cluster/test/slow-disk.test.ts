import { writeFile } from 'node:fs/promises';

import { expect, it, jest } from '@jest/globals';

import type { LocalNode } from '../src/index.js';
import { countDuring, failuresOf } from './counting.js';
import { eventually } from './eventually.js';
import { metricOf } from './metrics.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';

jest.setTimeout(300_000);

const stage = createStage();

it('a home with a slow disk hands its updates over, and kv doctor and the metrics name every slow disk', async () => {
  const execArguments = ['--import', new URL('slow-syncs.mjs', import.meta.url).href];
  const cluster = await stage.cluster({ execArguments, httpPort: 0 });
  const { endpoints, nodes } = cluster;
  const client = stage.client(endpoints);
  const { partitions } = await client.describe();
  const home = nodes[partitions[0]![0]! - 1]!;
  const slowDown = ({ dataDirectory }: LocalNode) => writeFile(`${dataDirectory}.delay`, '300');
  const doctor = async () => (await runKv(['doctor', '--endpoints', endpoints.join()])).stdout;

  const tallies = await countDuring([client], ['a', 'b'], async () => {
    await slowDown(home);
    await eventually('the home is sick', async () => (await metricOf(cluster, home, 'kv_sick')) === 1);
    expect(await doctor()).toContain(`${home.id} is unhealthy, because its disk is slow`);
    const ballots = await metricOf(cluster, home, 'kv_ballots_total');
    for (let round = 0; round < 20; round += 1) await client.increment('c');
    expect(await metricOf(cluster, home, 'kv_ballots_total')).toBe(ballots);
  });
  expect(failuresOf(tallies)).toEqual([]);
  expect(await metricOf(cluster, home, 'kv_disk_slow')).toBe(1);
  expect(await metricOf(cluster, home, 'kv_disk_sync_duration_seconds_sum')).toBeGreaterThan(0.6);

  await Promise.all(nodes.map(slowDown));
  await eventually('the doctor names three slow disks and no sick node', async () => {
    const text = await doctor();
    return nodes.every(({ id }) => text.includes(`the disk of ${id} is slow`)) && !text.includes('unhealthy');
  });
  expect(await client.increment('c')).toBe(21);
});
