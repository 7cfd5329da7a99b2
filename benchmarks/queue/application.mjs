/** The application of `queue.bench.mjs`, on one of the two systems. Each load gets a new queue. */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { Queue } from '@kv/queue';
import * as bullmq from 'bullmq';

import { median, rateOf } from '../dist/harness/index.js';
import { serveParent } from '../dist/harness/worker-process.js';

const data = { text: 'x'.repeat(200) };
const forMs = 1_000;
const bulk = 1_000;
let queues = 0;
let ids = 0;
let groupedJobs = 0;
let openQueue;

const systems = {
  kv(endpoints) {
    const client = new KvClient(endpoints);
    return (name) => {
      const queue = new Queue(client, name);
      return {
        add: (data, id, group) => queue.add(data, { id, group }),
        addMany: (jobs) => queue.addMany(jobs),
        work: (handler, concurrency, limits) => queue.work(handler, { concurrency, ...limits }),
        close: () => undefined,
      };
    };
  },
  bullmq([endpoint]) {
    const connection = { host: '127.0.0.1', port: Number(endpoint.split(':')[1]) };
    return (name) => {
      const queue = new bullmq.Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } });
      return {
        add: (data, jobId) => queue.add('job', data, { jobId }),
        addMany: (jobs) =>
          queue.addBulk(jobs.map(({ data, id }) => ({ name: 'job', data, opts: { jobId: id } }))),
        work: (handler, concurrency) =>
          new bullmq.Worker(name, async (job) => handler(job.data), { connection, concurrency }),
        close: () => queue.close(),
      };
    };
  },
};

const idFor = (hasIds) => (hasIds ? `job-${ids++}` : undefined);
const groupFor = (groups) => (groups === undefined ? undefined : `group-${groupedJobs++ % groups}`);

function addBulk(queue, { hasIds, groups, keepResultMs } = {}) {
  const newJob = () => ({ data, id: idFor(hasIds), group: groupFor(groups), keepResultMs });
  return queue.addMany(Array.from({ length: bulk }, newJob));
}

async function fill(queue, load) {
  for (let count = 0; count < load.jobs; count += bulk) await addBulk(queue, load);
}

function onQueue(measure) {
  return async (load) => {
    const queue = openQueue(load.name ?? `queue-${queues++}`);
    const result = await measure(queue, load);
    await queue.close();
    return result;
  };
}

/** Leaves so many groups with a waiting job and a rate that is used up, and returns that `groupRate`. */
async function exhaustGroups(queue, count) {
  const groupRate = (group) => (group.startsWith('limited') ? { max: 1, perMs: 3_600_000 } : undefined);
  await queue.addMany(
    Array.from({ length: 2 * count }, (_, index) => ({ data, group: `limited-${index % count}` })),
  );
  let started = 0;
  const worker = queue.work(() => (started += 1), 100, { groupRate });
  while (started < count) await sleep(50);
  await worker.close();
  return groupRate;
}

/** Returns the rate between a quarter of the jobs and 95 % of them. A named queue has been filled before. */
async function work(queue, load) {
  const { name, jobs, concurrency, groupConcurrency, groupRate, limitedGroups = 0, workers = 1 } = load;
  const limits = { groupConcurrency, groupRate };
  if (limitedGroups > 0) limits.groupRate = await exhaustGroups(queue, limitedGroups);
  if (name === undefined) await fill(queue, load);
  const times = [];
  const { promise: done, resolve } = Promise.withResolvers();
  const handler = () => times.push(performance.now()) === jobs && resolve();
  const all = Array.from({ length: workers }, () => queue.work(handler, concurrency, limits));
  await done;
  await Promise.all(all.map((worker) => worker.close()));
  if (name === undefined && times.length !== jobs)
    throw new Error(`${times.length} of ${jobs} jobs have run`);
  const [first, last] = [0.25, 0.95].map((share) => Math.floor(share * jobs));
  return (1_000 * (last - first)) / (times[last] - times[first]);
}

async function idleDelay(queue) {
  const delays = [];
  const worker = queue.work(({ sentMs }) => void delays.push(performance.now() - sentMs), 1);
  await sleep(400);
  for (let count = 0; count < 30; count += 1)
    await Promise.all([queue.add({ sentMs: performance.now() }), sleep(30)]);
  await worker.close();
  return median(delays);
}

/** Returns the median wait of the jobs of small groups, while one group's backlog keeps the worker busy. */
async function waitBesideBacklog(queue, { jobs }) {
  const waits = [];
  await fill(queue, { jobs, groups: 1 });
  const handler = ({ sentMs }) => (sentMs === undefined ? sleep(20) : waits.push(performance.now() - sentMs));
  const worker = queue.work(handler, 10);
  await sleep(500);
  for (let count = 0; count < 20; count += 1)
    await Promise.all([queue.add({ sentMs: performance.now() }, undefined, `small-${count}`), sleep(100)]);
  while (waits.length < 20) await sleep(100);
  await worker.close();
  return median(waits);
}

async function workerBytes(queue) {
  const heapBytes = () => {
    globalThis.gc();
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();
  const worker = queue.work(() => sleep(20), 100);
  await sleep(2 * forMs);
  const bytes = heapBytes() - before;
  await worker.close();
  return bytes;
}

serveParent({
  open: async ({ system, endpoints }) => void (openQueue = systems[system](endpoints)),
  add: onQueue((queue, { inFlight, hasIds, groups }) =>
    rateOf(() => queue.add(data, idFor(hasIds), groupFor(groups)), { inFlight, forMs }),
  ),
  addMany: onQueue(async (queue) => bulk * (await rateOf(() => addBulk(queue), { inFlight: 1, forMs }))),
  fill: onQueue(fill),
  work: onQueue(work),
  idleDelay: onQueue(idleDelay),
  waitBesideBacklog: onQueue(waitBesideBacklog),
  workerBytes: onQueue(workerBytes),
});
