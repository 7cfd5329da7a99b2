/**
 * The rates of this checkout divided by those of another one. Each has its own nodes and its own process for the clients, and must
 * be built. A ratio is the median of many short turns, since a machine's speed changes from second to second.
 *
 *     node benchmarks/release/against.bench.mjs OTHER_CHECKOUT [--loads LIST] [--durability interval] [--nodes 3] [--turns 21]
 *
 * A load is `WORKLOAD[:zipf]@IN_FLIGHT[/CLIENTS]`, such as `get@10/10` or `mixed:zipf@256`. With `--ttl-ms` the values expire.
 *
 * @quick --loads mixed@8 --turns 3 --run-in-ms 500
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

import { importFrom, inTurns, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { serveParent, startWorker } from '../dist/harness/worker-process.js';
import { preload, runLoad } from '../dist/load/driver.js';
import { defaultLoad, getShares } from '../dist/load/load.js';

const defaultLoads = [
  ...['get@1', 'get@10/10', 'put@1', 'put@10/10'],
  ...['read-heavy:zipf@256', 'mixed:zipf@256', 'write-heavy:zipf@256', 'mixed@256'],
  ...['get@64', 'put@64', 'get@1024', 'put@1024'],
];
const text = (byDefault) => ({ type: 'string', default: byDefault });
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...{
      loads: text(defaultLoads.join()),
      durability: text('interval'),
      nodes: text('3'),
      turns: text('21'),
    },
    ...{ 'run-in-ms': text('4000'), 'ttl-ms': { type: 'string' } },
  },
});

if (process.send === undefined) await compare();
else serveLoads();

async function compare() {
  const loads = options.loads.split(',').map((name) => [name, loadOf(name)]);
  if (positionals.length !== 1 || loads.some(([, load]) => load === undefined)) {
    const workloads = Object.keys(getShares).join('|');
    console.error(
      `usage: against.bench.mjs OTHER_CHECKOUT [--loads (${workloads})[:zipf]@IN_FLIGHT[/CLIENTS],...]`,
    );
    process.exit(2);
  }
  const sides = [await open(resolve(import.meta.dirname, '../..')), await open(resolve(positionals[0]))];
  const runIn = { durationMs: Number(options['run-in-ms']) };
  for (const [, load] of loads) for (const side of sides) await side.rateOf({ ...load, ...runIn });
  for (const [name, load] of loads) {
    const measurements = sides.map((side) => () => side.rateOf(load));
    printRatio(name, await inTurns(measurements, Number(options.turns)));
  }
  for (const side of sides) await side.close();
}

function loadOf(name) {
  const [, workload, zipf, inFlight, clients = 1] =
    /^([a-z-]+)(:zipf)?@([1-9]\d*)(?:\/([1-9]\d*))?$/.exec(name) ?? [];
  if (!Object.hasOwn(getShares, workload)) return undefined;
  const shape = {
    workload,
    keyOrder: zipf ? 'zipf' : 'uniform',
    inFlight: Number(inFlight),
    clients: Number(clients),
  };
  return { ...defaultLoad, ...shape, warmUpMs: 100, durationMs: 250 };
}

async function open(root) {
  const { startLocalCluster } = await importFrom(root, 'apps/local-cluster');
  const [durability, nodes] = [options.durability, Number(options.nodes)];
  const cluster = await startLocalCluster({
    dataDirectory: temporaryDirectory(),
    basePort: 0,
    durability,
    nodes,
  });
  const worker = startWorker(new URL(import.meta.url));
  const target = {
    root,
    endpoints: cluster.endpoints,
    ttlMs: options['ttl-ms'] && Number(options['ttl-ms']),
  };
  await worker.call('preload', { ...target, load: defaultLoad });
  return {
    rateOf: async (load) => (await worker.call('measure', { ...target, load })).opsPerSecond,
    close: () => worker.stop().then(() => cluster.stop()),
  };
}

function serveLoads() {
  const connections = [];
  async function connectionsFor({ root, endpoints, ttlMs, load }) {
    const { KvClient } = await importFrom(root, 'packages/client');
    const write = { previous: false, ttlMs };
    while (connections.length < load.clients) {
      const client = new KvClient(endpoints, { timeoutMs: 30_000 });
      connections.push({ get: (key) => client.get(key), put: (key, value) => client.put(key, value, write) });
    }
    return connections.slice(0, load.clients);
  }
  serveParent({
    preload: async (request) => preload(request.load, (await connectionsFor(request))[0]),
    measure: async (request) => runLoad(request.load, await connectionsFor(request)),
  });
}
