/**
 * The job queue on three nodes beside BullMQ on one Redis that syncs every write. Jobs have 200 bytes and empty handlers, and BullMQ
 * removes them when they are done. Each system's application is a process of its own, and the two take turns. The second part compares
 * jobs in groups with plain jobs. The last part compares a worker in front of a large backlog with one in front of a small one.
 *
 *     node benchmarks/queue/queue.bench.mjs [turns, 5] [jobs of the backlog, 1000000] [pattern of loads]
 *
 * @quick 1 30000 idle
 * @needs redis-server
 */
import { startLocalCluster } from '@kv/local-cluster';

import { inTurns, megabytes, print, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { startWorker } from '../dist/harness/worker-process.js';
import { startRedis } from '../dist/peers/redis-servers.js';

const turns = Number(process.argv[2] ?? 5);
const backlog = Number(process.argv[3] ?? 1_000_000);
const pattern = new RegExp(process.argv[4] ?? '');

const loads = [
  ['add, 1 at once', 'add', { inFlight: 1 }],
  ['add, 100 at once', 'add', { inFlight: 100 }],
  ['add with ids, 100 at once', 'add', { inFlight: 100, hasIds: true }],
  ['add, bulks of 1,000', 'addMany', {}],
  ['work, 1 at once', 'work', { concurrency: 1, jobs: 1_000 }],
  ['work, 100 at once', 'work', { concurrency: 100, jobs: 20_000 }],
  ['work with ids, 100 at once', 'work', { concurrency: 100, jobs: 8_000, hasIds: true }],
  ['work, 16 workers of 6', 'work', { concurrency: 6, workers: 16, jobs: 20_000 }],
  ['an idle queue starts a job', 'idleDelay', {}, (ms) => `${ms.toFixed(1)} ms`],
];

/** Each load is measured with the options of its groups, and with plain jobs at the concurrency that those groups allow. */
const groupLoads = [
  ['ten groups of ten', 'work', { concurrency: 100, jobs: 8_000 }, { groups: 10, groupConcurrency: 10 }],
  ['one ordered group', 'work', { concurrency: 1, jobs: 1_000 }, { groups: 1, groupConcurrency: 1 }],
  [
    'ten groups, with results',
    'work',
    { concurrency: 100, jobs: 4_000 },
    { groups: 10, groupConcurrency: 10, hasIds: true, keepResultMs: 60_000 },
  ],
  [
    '10,000 groups of one job',
    'work',
    { concurrency: 100, jobs: 10_000 },
    { groups: 10_000, groupConcurrency: 1 },
  ],
  [
    '16 workers on 100 groups of three',
    'work',
    { concurrency: 6, workers: 16, jobs: 5_000 },
    { groups: 100, groupConcurrency: 3 },
  ],
  [
    'ten groups below their rates',
    'work',
    { concurrency: 100, jobs: 8_000 },
    { groups: 10, groupRate: { max: 10_000, perMs: 1_000 } },
  ],
  [
    'ten groups beside 1,000 limited ones',
    'work',
    { concurrency: 100, jobs: 8_000 },
    { groups: 10, limitedGroups: 1_000 },
  ],
  ['adding to groups', 'add', { inFlight: 100 }, { groups: 10 }],
];
const fairnessTitle = "a job's wait beside another group's 50,000";

const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
const stops = [() => cluster.stop()];
try {
  const redis = await startRedis('always', 0);
  stops.push(() => redis.stop());
  const sides = [];
  for (const [system, { endpoints }] of Object.entries({ kv: cluster, bullmq: redis })) {
    const side = startWorker(new URL('application.mjs', import.meta.url), ['--expose-gc']);
    stops.push(() => side.stop());
    await side.call('open', { system, endpoints });
    sides.push(side);
  }
  for (const [title, name, load, format] of loads.filter(([title]) => pattern.test(title))) {
    const calls = sides.map((side) => () => side.call(name, load));
    // V8 needs these turns to compile the code of this load.
    await inTurns(calls, Math.min(turns, 2));
    printRatio(`${title}, kv ÷ BullMQ`, await inTurns(calls, turns), format);
  }
  const [kv] = sides;
  for (const [title, name, load, groups] of groupLoads.filter(([title]) => pattern.test(title))) {
    const calls = [{ ...load, ...groups }, load].map((each) => () => kv.call(name, each));
    await inTurns(calls, 1);
    printRatio(`${title} ÷ plain jobs`, await inTurns(calls, turns));
  }
  if (pattern.test(fairnessTitle))
    print(`${fairnessTitle}: ${(await kv.call('waitBesideBacklog', { jobs: 50_000 })).toFixed(1)} ms`);
  if (backlog > 0) {
    const jobs = Math.min(20_000, Math.floor(backlog / turns / 2));
    await kv.call('fill', { name: 'large', jobs: backlog });
    const large = () => kv.call('work', { name: 'large', concurrency: 100, jobs });
    const small = () => kv.call('work', { concurrency: 100, jobs });
    printRatio(`work, ${backlog} waiting jobs ÷ ${jobs}`, await inTurns([large, small], turns));
    print(
      `heap of a worker before ${backlog} jobs: ${megabytes(await kv.call('workerBytes', { name: 'large' }))}`,
    );
  }
} finally {
  for (const stop of stops.reverse()) await stop();
}
