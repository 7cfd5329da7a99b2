/**
 * A cluster goes from 1 to 3, 5 and 4 nodes, with one killed and one replaced, under half of the load that five nodes can do: puts and
 * gets in turn, by a client with default settings. It tells p99 before and during each change.
 *
 *     node benchmarks/members/changes.bench.mjs [keys, 200000] [operations a second, instead]
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { createLocalNode, findFreePorts, startLocalCluster } from '@kv/local-cluster';

import { fill, peakOf, steadyLoad, temporaryDirectory, until } from '../shared/stage.mjs';

const keys = Number(process.argv[2] ?? 200_000);
const keyOf = (number) => `key:${(number * 7_919) % keys}`;
const valueOf = (number) => String(number).padStart(100);
const written = new Map();
const use = (client) => async (number) => {
  if (number % 2 === 1) return client.get(keyOf(number));
  await client.put(keyOf(number), valueOf(number));
  written.set(keyOf(number), valueOf(number));
};

const perSecond = Math.round(Number(process.argv[3] ?? (await peakOfFive()) / 2));
console.log(`${perSecond} operations a second`);
written.clear();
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
await measure('1 to 3', 3, () => Promise.all(nodes.slice(1, 3).map(start)));
await measure('3 to 5, one killed', 5, async () => {
  await Promise.all(nodes.slice(3, 5).map(start));
  await nodes[1].kill();
  await start(nodes[1]);
});
await measure('5 to 4', 4, () => client.changeMembers({ remove: ['node5'] }));
await measure('one replaced', 4, async () => {
  await client.changeMembers({ remove: ['node3'], add: { id: 'node6', address: nodes[5].address } });
  await start(nodes[5]);
});
load.stop();
await sleep(5_000);
const found = await client.getMany(written.keys());
const lost = [...written.values()].filter((value, index) => value !== found[index]).length;
const held = await Promise.all(
  (await client.describe()).members.map(async ({ address }) => (await client.status(address)).keys),
);
console.log(
  `${lost} of ${written.size} written keys differ; keys max / mean ${(Math.max(...held) / ((3 * keys) / 4)).toFixed(3)}`,
);
await client.close();
await Promise.all(nodes.map((node) => node.stop()));

async function measure(name, size, begin) {
  await sleep(3_000);
  const settling = load.take();
  await sleep(5_000);
  const before = load.take();
  const startMs = performance.now();
  await begin();
  await until(async () => {
    const { members } = await sleep(200).then(() => client.describe());
    return members.length === size && members.every(({ role }) => role === undefined);
  });
  const during = load.take();
  const failures = [settling, before, during].flatMap((each) => each.failures);
  console.log(
    `${name}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s, p99 ${before.p99Ms.toFixed(1)} ms before and ${during.p99Ms.toFixed(1)} during, ${failures.length} failed ${failures[0]?.message ?? ''}`,
  );
}

function start(node) {
  node.start();
  return node.waitUntilServing();
}

async function peakOfFive() {
  const five = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0, nodes: 5 });
  const own = new KvClient(five.endpoints);
  await peakOf(use(own), { inFlight: 256, forMs: 8_000 });
  const peak = await peakOf(use(own), { inFlight: 256, forMs: 5_000 });
  await own.close();
  await five.stop();
  return peak;
}
