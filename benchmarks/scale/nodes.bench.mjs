/**
 * The cost of more nodes. Real processes show the CPU time of all nodes together for one operation, and of one node at rest. Simulated
 * clusters, which can be larger, show the number of messages in both cases.
 *
 *     node benchmarks/scale/nodes.bench.mjs [real sizes, 3,5,7,11,12] [simulated sizes, 12,96]
 *
 * @needs linux
 * @quick 3 6
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { closedLoop, temporaryDirectory, usageOf } from '../dist/harness/index.js';
import { startSimulatedCluster } from './simulated-cluster.mjs';

const [realSizes, simulatedSizes] = [process.argv[2] ?? '3,5,7,11,12', process.argv[3] ?? '12,96'].map(
  (list) => list.split(',').filter(Boolean).map(Number),
);
const inFlightPerNode = 128;
const value = 'v'.repeat(100);

await report(realSizes, cpuTimes);
await report(simulatedSizes, messages);

async function report(sizes, measure) {
  const rows = [];
  for (const nodes of sizes) {
    rows.push(await measure(nodes));
    console.log(`${nodes} nodes: ${textOf(rows.at(-1), (figure) => figure.toPrecision(3))}`);
  }
  if (rows.length < 2) return;
  const ratios = textOf(rows.at(-1), (figure, name) => (figure / rows[0][name]).toFixed(2));
  console.log(`${sizes.at(-1)} nodes ÷ ${sizes[0]}: ${ratios}\n`);
}

function textOf(row, format) {
  return Object.entries(row)
    .map(([name, figure]) => `${name} ${format(figure, name)}`)
    .join('; ');
}

async function cpuTimes(nodes) {
  const dataDirectory = temporaryDirectory();
  const cluster = await startLocalCluster({ dataDirectory, nodes, basePort: 0, durability: 'interval' });
  const client = new KvClient(cluster.endpoints, { timeoutMs: 60_000 });
  const cpuMs = () => 1_000 * usageOf(cluster.nodes.map(({ pid }) => pid)).cpuSeconds;
  const { put, get } = operationsOf(client, 10_000);
  const cpuUsOf = async (operation, forMs, inFlight = inFlightPerNode * nodes) => {
    const [beforeMs, endMs] = [cpuMs(), performance.now() + forMs];
    const count = await closedLoop(operation, inFlight, () => performance.now() < endMs);
    return (1_000 * (cpuMs() - beforeMs)) / count;
  };
  try {
    // Each process compiles its own code, on the cores that all share. Small batches make the code that handles messages hot sooner.
    for (const inFlight of [16 * nodes, inFlightPerNode * nodes]) {
      await cpuUsOf(put, 1_000 * nodes, inFlight);
      await cpuUsOf(get, 500 * nodes, inFlight);
    }
    const [putUs, getUs] = [await cpuUsOf(put, 3_000), await cpuUsOf(get, 3_000)];
    await sleep(1_000);
    const [beforeMs, restMs] = [cpuMs(), 4_000];
    await sleep(restMs);
    const restPercent = (100 * (cpuMs() - beforeMs)) / restMs / nodes;
    return { 'put (µs)': putUs, 'get (µs)': getUs, 'a node at rest (% of a core)': restPercent };
  } finally {
    await client.close();
    await cluster.stop();
  }
}

async function messages(nodes) {
  const cluster = await startSimulatedCluster(nodes);
  const { put, get } = operationsOf(cluster.client, 1_000 * nodes);
  const inFlight = inFlightPerNode * nodes;
  const messagesOf = async (operation) => {
    const before = cluster.messages();
    const count = await cluster.run(closedLoop(operation, inFlight, (begun) => begun < 6 * inFlight));
    return (cluster.messages() - before) / count;
  };
  const [putMessages, getMessages] = [await messagesOf(put), await messagesOf(get)];
  await cluster.pass(3_000);
  const others = (await cluster.run(cluster.client.describe())).members.filter(({ isVoter }) => !isVoter);
  const ofOthers = () => others.reduce((sum, { address }) => sum + cluster.messagesAt(address), 0);
  const [before, restMs] = [ofOthers(), 10_000];
  await cluster.pass(restMs);
  return {
    'messages for a put': putMessages,
    'for a get': getMessages,
    'a second at rest, at a node that is no voter': (1_000 * (ofOthers() - before)) / restMs / others.length,
  };
}

function operationsOf(client, keys) {
  let seed = 1;
  const key = () => `key:${(seed = (seed * 48_271) % 0x7fff_ffff) % keys}`;
  return { put: () => client.put(key(), value, { previous: false }), get: () => client.get(key()) };
}
