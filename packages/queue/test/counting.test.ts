import { expect, it, jest } from '@jest/globals';

import { countJobs } from '../src/counts.js';
import { Tables } from '../src/stored/tables.js';
import { systemPorts } from '../src/system.adapter.js';
import { embeddedQueue, until } from './embedded.js';

it('counts a backlog of large jobs beside three workers, and reads the data of only its front', async () => {
  const { queue, store, ports } = await embeddedQueue();
  await queue.addMany(Array.from({ length: 500 }, () => ({ data: 'x'.repeat(20_000) })));
  let running = 0;
  for (const concurrency of [1, 4, 15]) queue.work(() => new Promise(() => (running += 1)), { concurrency });
  await until(() => running === 20);
  const tables = new Tables(store, 'mail', { ...systemPorts, ...ports });
  const entries = jest.spyOn(tables.jobs, 'entries');
  expect(await countJobs(tables, 10_000)).toMatchObject({ waiting: 480, running: 20, workers: 3 });
  const jobsRead = entries.mock.calls.reduce((sum, [range]) => sum + (range as { limit: number }).limit, 0);
  expect(jobsRead).toBeLessThan(150);
  expect(await queue.counts({ limit: 300 })).toMatchObject({ waiting: 300, running: 20 });
  expect(await queue.counts({ limit: 2 })).toMatchObject({ waiting: 2 });
});
