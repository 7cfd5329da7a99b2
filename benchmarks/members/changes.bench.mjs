/**
 * The time that changes of members take, and the latency during them.
 *
 * A cluster goes from 1 to 3, 5 and 4 nodes, with one killed and one replaced, under half of the load that five nodes can do. A client
 * with default settings alternates puts and gets. The script prints p99 in the 20 s before each change, during its transfer, and in its
 * worst second. The worst second counts from the start of the new processes until 10 s after the transfer.
 *
 *     node benchmarks/members/changes.bench.mjs [keys, 1000000] [operations a second, half of the peak]
 *
 * @quick 2000 100
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { createLocalNode, findFreePorts, startLocalCluster } from '@kv/local-cluster';

import { fill, rateOf, quantile, steadyLoad, temporaryDirectory } from '../dist/harness/index.js';

const keys = Number(process.argv[2] ?? 1_000_000);
const keyOf = (number) => `key:${(number * 7_919) % keys}`;
const valueOf = (number) => String(number).padStart(100);
/** This holds the number of the last acknowledged put of each key. */
const written = new Float64Array(keys).fill(-1);
const changes = [];
const use = (client) => async (number) => {
  if (number % 2 === 1) return client.get(keyOf(number));
  await client.put(keyOf(number), valueOf(number));
  written[number % keys] = number;
};

const perSecond = Math.round(Number(process.argv[3] ?? (await peakOfFive()) / 2));
console.log(`${perSecond} operations a second`);
written.fill(-1);
const basePort = await findFreePorts(6);
const nodes = [0, 1, 2, 3, 4, 5].map((index) =>
  createLocalNode({
    id: `node${index + 1}`,
    port: basePort + index,
    dataDirectory: temporaryDirectory(),
    arguments: index === 0 ? [] : ['--join', `127.0.0.1:${basePort}`],
  }),
);
await start(nodes[0]);
const client = new KvClient([nodes[0].address]);
await fill(client, keys, (number) => [keyOf(number), valueOf(number)]);
const load = steadyLoad(use(client), perSecond);
await sleep(5_000);
console.log(`warming up: ${failuresOf([load.take()])}`);
await measure('1 to 3', 3, () => nodes.slice(1, 3).forEach((node) => node.start()));
await nodes[1].kill();
await start(nodes[1]);
await sleep(20_000);
console.log(`one killed and started again: ${failuresOf([load.take()])}`);
await measure('3 to 5', 5, () => nodes.slice(3, 5).forEach((node) => node.start()));
await measure('5 to 4', 4, () => client.changeMembers({ remove: ['node5'] }));
await measure('one replaced', 4, async () => {
  await client.changeMembers({ remove: ['node3'], add: { id: 'node6', address: nodes[5].address } });
  await start(nodes[5]);
});
load.stop();
changes.forEach(report);
await sleep(5_000);
const numbers = [...written].filter((number) => number >= 0);
const found = await client.getMany(numbers.map(keyOf));
const lost = numbers.filter((number, index) => valueOf(number) !== found[index]).length;
const held = await Promise.all(
  (await client.describe()).members.map(async ({ address }) => (await client.status(address)).keys),
);
console.log(
  `${lost} of ${numbers.length} written keys differ; keys max / mean ${(Math.max(...held) / ((3 * keys) / 4)).toFixed(3)}`,
);
await client.close();
await Promise.all(nodes.map((node) => node.stop()));

async function measure(name, size, begin) {
  const isOver = ({ members }) => members.length === size && members.every(({ role }) => role === undefined);
  const before = await watch((seconds) => seconds.length === 20);
  const [change] = await Promise.all([watch((seconds) => isOver(seconds.at(-1))), begin()]);
  const after = await watch((seconds) => seconds.length === 10);
  const transfer = change.slice(
    Math.max(
      0,
      change.findIndex(({ isChanging }) => isChanging),
    ),
  );
  changes.push({ name, before, change, transfer, after });
}

/** This runs after the load has ended, because sorting a million latencies would hold the load up. */
function report({ name, before, change, transfer, after }) {
  // A second in which no operation ended has no p99. Its operations count in the second in which they end.
  const worstMs = Math.max(...[...change, ...after].map(({ p99Ms }) => p99Ms || 0));
  console.log(
    `${name}: ${transfer.length} s, p99 ${p99Of(before)} ms before, ${p99Of(transfer)} during, ${worstMs.toFixed(0)} in the worst second, ${failuresOf([...before, ...change, ...after])}`,
  );
}

/** Samples the load and the members once a second. */
async function watch(isOver) {
  const seconds = [];
  do {
    if (seconds.length === 1_200) throw new Error('a change took twenty minutes');
    await sleep(1_000);
    const { members, isChanging } = await client.describe();
    seconds.push({ members, isChanging, ...load.take() });
  } while (!isOver(seconds));
  return seconds;
}

function p99Of(seconds) {
  return quantile(
    seconds.flatMap(({ times }) => times),
    0.99,
  ).toFixed(1);
}

function failuresOf(seconds) {
  const failures = seconds.flatMap((second) => second.failures);
  return `${failures.length} failed ${failures[0]?.message ?? ''}`;
}

function start(node) {
  node.start();
  return node.waitUntilServing();
}

async function peakOfFive() {
  const five = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0, nodes: 5 });
  const own = new KvClient(five.endpoints);
  await rateOf(use(own), { inFlight: 256, forMs: 8_000 });
  const peak = await rateOf(use(own), { inFlight: 256, forMs: 5_000 });
  await own.close();
  await five.stop();
  return peak;
}
