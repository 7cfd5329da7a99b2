/**
 * Completed operations a second against operations in flight, from below saturation to a hundred times as many. The three nodes have
 * durability `always`. etcd is left out where it is not installed.
 *
 *     node benchmarks/overload/overload.bench.mjs [--before CHECKOUT] [--plot FILE] [--loads LIST] [--factors LIST] [--seconds 6]
 *
 * `--before` adds another checkout, which must be built. A factor multiplies the number in flight that saturates the cluster.
 *
 * Twenty clients in one process keep a fixed number of operations in flight, on new keys and with a timeout of five seconds. A caller
 * whose operation has failed waits 100 ms. Each curve has new servers, which are warmed up first. Each point is measured once, in rising
 * order. Its rate is the number of successes, divided by the time until the last operation has ended. The plot draws zero on its lower edge.
 *
 * etcd is called through plain gRPC, without retries or a limit in the client. Its failure counts as `not-applied` if it hit a read or
 * says "too many requests", and otherwise as `unknown`.
 *
 * @quick --loads increment --factors 0.1,1 --seconds 0.3
 */
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import {
  alignedTable,
  closedLoop,
  importFrom,
  print,
  progress,
  temporaryDirectory,
} from '../dist/harness/index.js';
import { colours, drawPanels } from '../dist/harness/plot.js';
import { serveParent, startWorker } from '../dist/harness/worker-process.js';
import { startEtcd } from '../dist/peers/etcd-servers.js';
import { openEtcdTransactions } from '../dist/peers/etcd.js';
import { versionOf } from '../dist/peers/program.js';

const saturating = { put: 300, increment: 200, transaction: 60 };
const clientCount = 20;
/** This is the default of our client. */
const timeoutMs = 5_000;
const failurePauseMs = 100;
const value = 'v'.repeat(100);

const text = (byDefault) => ({ type: 'string', default: byDefault });
const { values: options } = parseArgs({
  options: {
    before: { type: 'string' },
    plot: { type: 'string' },
    loads: text(Object.keys(saturating).join()),
    factors: text('0.1,1,10,100'),
    seconds: text('6'),
  },
});
const loads = options.loads.split(',');
const factors = options.factors.split(',').map(Number);
const inFlightOf = (load) => factors.map((factor) => Math.ceil(factor * saturating[load]));

if (process.send === undefined) await compare();
else serveLoads();

async function compare() {
  if (
    !loads
      .flatMap(inFlightOf)
      .concat(Number(options.seconds))
      .every((number) => number > 0)
  ) {
    progress(
      `--loads takes ${Object.keys(saturating).join()}, and --factors and --seconds take positive numbers`,
    );
    process.exit(2);
  }
  const systems = [{ name: 'kv', colour: colours.blue, root: resolve(import.meta.dirname, '../..') }];
  if (options.before !== undefined)
    systems.push({ name: 'kv before', colour: colours.orange, root: resolve(options.before) });
  if (versionOf('etcd') === undefined) progress('etcd is not installed');
  else systems.push({ name: 'etcd', colour: colours.grey });

  const [rows, panels] = [[], []];
  for (const load of loads) {
    const curves = [];
    for (const system of systems) curves.push(await measureCurve(system, load));
    const inFlight = inFlightOf(load);
    rows.push(
      ...inFlight.map((count, at) => [
        `${load}, ${whole(count)} in flight`,
        ...curves.map((curve) => cellOf(curve[at])),
      ]),
    );
    panels.push({
      title: `${load}s a second`,
      places: inFlight,
      values: curves.map((curve) => curve.map(({ perSecond }) => perSecond)),
    });
  }
  print(alignedTable(['a second (`unknown` / `not-applied`)', ...systems.map(({ name }) => name)], rows));
  if (options.plot !== undefined)
    writeFileSync(
      options.plot,
      drawPanels('Completed operations a second, by operations in flight', systems, [panels]),
    );
}

/** Each curve has new servers, so that it does not pay for the backlog of the previous one. */
async function measureCurve({ name, root }, load) {
  const servers = await (root === undefined ? startEtcd() : startKv(root));
  const worker = startWorker(new URL(import.meta.url));
  const longMs = Number(options.seconds) * 1_000;
  try {
    await worker.call('connect', { root, endpoints: servers.endpoints });
    // V8 needs about half a minute to compile the nodes' code on two cores.
    await worker.call('measure', {
      load,
      inFlight: saturating[load],
      forMs: longMs * (root === undefined ? 1 : 5),
    });
    const curve = [];
    for (const inFlight of inFlightOf(load)) {
      // Only a load beyond saturation has to outlast the time-out.
      const forMs = inFlight > saturating[load] ? longMs : longMs / 3;
      curve.push(await worker.call('measure', { load, inFlight, forMs }));
      progress(`${name}, ${load}, ${inFlight} in flight: ${cellOf(curve.at(-1))}`);
    }
    return curve;
  } finally {
    await worker.stop();
    await servers.stop();
  }
}

async function startKv(root) {
  const { startLocalCluster } = await importFrom(root, 'apps/local-cluster');
  return startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0, durability: 'always' });
}

function serveLoads() {
  const clients = [];
  let keys = 0;
  serveParent({
    async connect({ root, endpoints }) {
      while (clients.length < clientCount)
        clients.push(await (root === undefined ? connectEtcd(endpoints) : connectKv(root, endpoints)));
    },
    async measure({ load, inFlight, forMs }) {
      const counts = { completed: 0, unknown: 0, 'not-applied': 0 };
      const operation = async (number) => {
        try {
          await clients[number % clientCount][load](`key:${(keys += 1)}`);
          counts.completed += 1;
        } catch (error) {
          // An error without an outcome comes from a read, before anything was written.
          counts[error.outcome ?? 'not-applied'] += 1;
          await sleep(failurePauseMs);
        }
      };
      const startMs = performance.now();
      await closedLoop(
        operation,
        inFlight,
        (started) => started < inFlight || performance.now() - startMs < forMs,
      );
      return { ...counts, perSecond: (counts.completed * 1_000) / (performance.now() - startMs) };
    },
  });
}

async function connectKv(root, endpoints) {
  const { KvClient } = await importFrom(root, 'packages/client');
  const client = new KvClient(endpoints);
  await client.ready();
  return {
    put: (key) => client.put(key, value, { previous: false }),
    increment: (key) => client.increment(key),
    transaction: (key) =>
      client.transaction(async (tx) => {
        const [from = 0, to = 0] = await Promise.all([tx.get(key), tx.get(`${key}:to`)]);
        tx.put(key, String(Number(from) - 1));
        tx.put(`${key}:to`, String(Number(to) + 1));
      }),
  };
}

async function connectEtcd(endpoints) {
  const etcd = await openEtcdTransactions(endpoints, timeoutMs);
  return {
    put: (key) => etcd.put(key, value),
    increment: (key) => etcd.increment(key),
    transaction: (key) => etcd.transfer(key, `${key}:to`),
  };
}

function cellOf(point) {
  return `${whole(point.perSecond)} (${whole(point.unknown)} / ${whole(point['not-applied'])})`;
}

function whole(number) {
  return Math.round(number).toLocaleString('en');
}
