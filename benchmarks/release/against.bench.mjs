/**
 * The rates of this checkout divided by those of another one. Each has its own nodes and its own process for the clients, and must
 * be built. A ratio is the median of many short turns, since a machine's speed changes from second to second.
 *
 *     node benchmarks/release/against.bench.mjs OTHER_CHECKOUT [--loads LIST] [--durability interval] [--nodes 3] [--turns 21] [--control] [--zone] [--consistency LEVEL] [--other-consistency LEVEL] [--no-tcp-frames]
 *
 * A load is `WORKLOAD[:zipf]@IN_FLIGHT[/CLIENTS]`, such as `get@10/10` or `mixed:zipf@256`. With `--ttl-ms` the values expire.
 * `--loads atomic` stands for five loads of updates and transactions. On Linux these also compare the CPU time of the busiest node,
 * which limits the rate once each node has a machine of its own. `--control` adds a second cluster of the other checkout, whose ratio
 * to the first shows the noise. `--zone` puts each node of this checkout into a zone of its own, and the clients of plain loads into the first.
 * Each checkout uses its own default level, unless `--consistency` names one for the plain loads of both.
 * `--other-consistency` names one for the other checkout alone, so with `.` as that checkout it compares two levels.
 * `--no-tcp-frames` turns frame sockets off in the other checkout's nodes, and in its clients of plain loads.
 *
 * @quick --loads mixed@8 --turns 3 --run-in-ms 500
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

import { importFrom, inTurns, printRatio, temporaryDirectory, usageOf } from '../dist/harness/index.js';
import { serveParent, startWorker } from '../dist/harness/worker-process.js';
import { preload, runLoad } from '../dist/load/driver.js';
import { defaultLoad, getShares } from '../dist/load/load.js';
import { startGateway } from '../redis/programs.mjs';
import { atomicWorkloads, pipelinedWorkloads, runAtomicLoad, runPipelinedLoad } from './atomic-loads.mjs';

const defaultLoads = [
  ...['get@1', 'get@10/10', 'put@1', 'put@10/10'],
  ...['read-heavy:zipf@256', 'mixed:zipf@256', 'write-heavy:zipf@256', 'mixed@256'],
  ...['get@64', 'put@64', 'get@1024', 'put@1024'],
];
const atomicLoads = ['conditional-put@256', 'transfer@256', 'hot-transfer@16/16', 'transfer@1', 'mset@1'];
/** With 256 in flight a transfer takes a few tenths of a second, so a shorter turn would mostly measure its own start and end. */
const atomicTurnMs = 2_000;
const workloads = Object.keys({ ...getShares, ...atomicWorkloads, ...pipelinedWorkloads });
const gatewayWorkloads = ['set', 'mset', ...Object.keys(pipelinedWorkloads)];
const text = (byDefault) => ({ type: 'string', default: byDefault });
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    loads: text(defaultLoads.join()),
    durability: text('interval'),
    nodes: text('3'),
    turns: text('21'),
    'run-in-ms': text('4000'),
    'ttl-ms': { type: 'string' },
    consistency: { type: 'string' },
    'other-consistency': { type: 'string' },
    control: { type: 'boolean' },
    zone: { type: 'boolean' },
    'no-tcp-frames': { type: 'boolean' },
  },
});

if (process.send === undefined) await compare();
else serveLoads();

async function compare() {
  const names = options.loads.split(',').flatMap((name) => (name === 'atomic' ? atomicLoads : name));
  const loads = names.map((name) => [name, loadOf(name)]);
  if (positionals.length !== 1 || loads.some(([, load]) => load === undefined)) {
    console.error(
      `usage: against.bench.mjs OTHER_CHECKOUT [--loads (${workloads.join('|')})[:zipf]@IN_FLIGHT[/CLIENTS],...]`,
    );
    process.exit(2);
  }
  const hasGateway = loads.some(([, { workload }]) => gatewayWorkloads.includes(workload));
  const openOther = () =>
    open(resolve(positionals[0]), {
      hasGateway,
      lacksTcpFrames: options['no-tcp-frames'],
      consistency: options['other-consistency'],
    });
  const sides = [
    await open(resolve(import.meta.dirname, '../..'), { hasGateway, hasZones: options.zone }),
    await openOther(),
    ...(options.control ? [await openOther()] : []),
  ];
  const runIn = { durationMs: Number(options['run-in-ms']) };
  for (const [, load] of loads) for (const side of sides) await side.measure({ ...load, ...runIn });
  for (const [name, load] of loads) {
    const measurements = sides.map((side) => () => side.measure(load));
    const results = await inTurns(measurements, Number(options.turns));
    const figures = (figure) => results.map((turns) => turns.map((turn) => turn[figure]));
    const [ours, theirs, control] = figures('opsPerSecond');
    printRatio(name, [ours, theirs]);
    if (options.control) printRatio('  control', [control, theirs]);
    if (hasCpuTime(load))
      printRatio(
        '  CPU time of the busiest node',
        figures('busiestUs'),
        (us) => `${Math.round(us)} µs an operation`,
      );
  }
  for (const side of sides) await side.close();
}

function loadOf(name) {
  const [, workload, zipf, inFlight, clients = 1] =
    /^([a-z-]+)(:zipf)?@([1-9]\d*)(?:\/([1-9]\d*))?$/.exec(name) ?? [];
  if (!workloads.includes(workload)) return undefined;
  const shape = {
    workload,
    keyOrder: zipf ? 'zipf' : 'uniform',
    inFlight: Number(inFlight),
    clients: Number(clients),
  };
  if (Object.hasOwn(pipelinedWorkloads, workload)) return { ...shape, isPipelined: true };
  if (Object.hasOwn(atomicWorkloads, workload)) return { ...shape, isAtomic: true, durationMs: atomicTurnMs };
  return { ...defaultLoad, ...shape, warmUpMs: 100, durationMs: 250 };
}

/** The turns of plain loads are too short for the ticks in which Linux counts CPU time. */
function hasCpuTime({ isAtomic }) {
  return isAtomic && process.platform === 'linux';
}

async function startCluster(root, { hasZones, lacksTcpFrames }) {
  const { createLocalNode, findFreePorts, startLocalCluster } = await importFrom(root, 'apps/local-cluster');
  const [durability, count] = [options.durability, Number(options.nodes)];
  if (!hasZones) {
    return startLocalCluster({
      dataDirectory: temporaryDirectory(),
      basePort: 0,
      durability,
      nodes: count,
      extraArguments: lacksTcpFrames ? ['--tcp-frames=false'] : [],
    });
  }
  const firstPort = await findFreePorts(count);
  const members = Array.from({ length: count }, (_, index) => ({
    id: `node${index + 1}`,
    port: firstPort + index,
  }));
  const peers = members.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join();
  const nodes = members.map((member) =>
    createLocalNode({
      ...member,
      dataDirectory: temporaryDirectory(),
      arguments: ['--peers', peers, '--zone', member.id, '--durability', durability],
    }),
  );
  for (const node of nodes) node.start();
  await Promise.all(nodes.map((node) => node.waitUntilServing()));
  const stop = () => Promise.all(nodes.map((node) => node.stop()));
  return { nodes, endpoints: nodes.map(({ address }) => address), stop };
}

async function open(root, { hasGateway, hasZones, lacksTcpFrames, consistency = options.consistency }) {
  const cluster = await startCluster(root, { hasZones, lacksTcpFrames });
  const gateway = hasGateway ? await startGateway(root, cluster.endpoints) : undefined;
  const worker = startWorker(new URL(import.meta.url));
  const target = {
    root,
    endpoints: cluster.endpoints,
    clientOptions: {
      zone: hasZones ? 'node1' : undefined,
      consistency,
      tcpFrames: lacksTcpFrames ? false : undefined,
    },
    gatewayPort: gateway?.port,
    ttlMs: options['ttl-ms'] && Number(options['ttl-ms']),
  };
  await worker.call('preload', { ...target, load: defaultLoad });
  return {
    async measure(load) {
      const pids = hasCpuTime(load) ? cluster.nodes.map(({ pid }) => pid) : [];
      const cpuSeconds = () => pids.map((pid) => usageOf([pid]).cpuSeconds);
      const before = cpuSeconds();
      const { opsPerSecond, operations } = await worker.call('measure', { ...target, load });
      const busiestSeconds = Math.max(0, ...cpuSeconds().map((after, index) => after - before[index]));
      return { opsPerSecond, busiestUs: (busiestSeconds * 1e6) / operations };
    },
    async close() {
      await worker.stop();
      await gateway?.stop();
      await cluster.stop();
    },
  };
}

function serveLoads() {
  const connections = [];
  async function connectionsFor({ root, endpoints, clientOptions, ttlMs, load }) {
    const { KvClient } = await importFrom(root, 'packages/client');
    const write = { previous: false, ttlMs };
    while (connections.length < load.clients) {
      const client = new KvClient(endpoints, { timeoutMs: 30_000, ...clientOptions });
      connections.push({ get: (key) => client.get(key), put: (key, value) => client.put(key, value, write) });
    }
    return connections.slice(0, load.clients);
  }
  serveParent({
    preload: async (request) => preload(request.load, (await connectionsFor(request))[0]),
    measure: async (request) => {
      if (request.load.isPipelined) return runPipelinedLoad(request);
      return request.load.isAtomic
        ? runAtomicLoad(request)
        : runLoad(request.load, await connectionsFor(request));
    },
  });
}
