/**
 * The job queue on three nodes beside BullMQ on one Redis that syncs every write. Jobs have 200 bytes and empty handlers, and BullMQ
 * removes them when they are done. Each system's application is a process of its own, and the two take turns. The last part compares a
 * worker in front of a large backlog with one in front of a small one.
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
  if (backlog > 0) {
    const [kv] = sides;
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
