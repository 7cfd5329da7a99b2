/**
 * The cost of conditional puts, counters and locks on three nodes at durability `always`. A ratio is the median of short turns, since a
 * machine's speed changes from second to second. etcd is left out where it is not installed.
 *
 *     node benchmarks/updates/updates.bench.mjs [turns, 9] [locks, 1000000]
 *
 * The conditional puts go round 10,000 keys. Each expects its key's last version, which on etcd is a transaction that compares the revision.
 *
 * @quick 1 1000
 */
import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import {
  closedLoop,
  compareRates,
  printMemoryAround,
  rateOf,
  temporaryDirectory,
} from '../dist/harness/index.js';
import { startEtcd } from '../dist/peers/etcd-servers.js';
import { openEtcdTransactions } from '../dist/peers/etcd.js';
import { versionOf } from '../dist/peers/program.js';

const [turns = 9, locks = 1_000_000] = process.argv.slice(2).map(Number);
/** On two cores V8 needs this long to compile the nodes' code, and slows the load down meanwhile. */
const compileMs = 12_000;
const value = 'v'.repeat(100);

const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  durability: 'always',
});
const client = new KvClient(cluster.endpoints, { timeoutMs: 30_000 });
try {
  const conditionalPut = onManyKeys(putIfUnchanged);
  if (turns > 0) {
    await rateOf(conditionalPut, { inFlight: 256, forMs: compileMs });
    await besideEtcd(conditionalPut);
    await besidePlainPut(conditionalPut);
    await oneCounter();
  }
  if (locks > 0) await printMemoryAround({ client, endpoints: cluster.endpoints }, manyLocks);
} finally {
  await client.close();
  await cluster.stop();
}

async function besideEtcd(conditionalPut) {
  if (versionOf('etcd') === undefined) return console.log('etcd is not installed');
  const servers = await startEtcd();
  try {
    const etcd = await openEtcdTransactions(servers.endpoints);
    const transaction = onManyKeys((key, revision) => etcd.putIfUnchanged(key, value, revision));
    await compare("conditional puts ÷ etcd's transactions, 256 in flight, rate", [
      { operation: conditionalPut, inFlight: 256 },
      { operation: transaction, inFlight: 256 },
    ]);
    etcd.close();
  } finally {
    await servers.stop();
  }
}

function besidePlainPut(conditionalPut) {
  const options = { previous: false };
  const put = (number) => client.put(`plain:${number % 10_000}`, value, options);
  // With one in flight the ratio of the times is the inverse of that of the rates.
  return compare('a conditional put ÷ a plain put, one in flight, time', [
    { operation: put, inFlight: 1 },
    { operation: conditionalPut, inFlight: 1 },
  ]);
}

function oneCounter() {
  const operation = () => client.increment('counter');
  return compare('100 callers on one counter ÷ one caller, rate', [
    { operation, inFlight: 100 },
    { operation, inFlight: 1 },
  ]);
}

async function manyLocks() {
  const startMs = performance.now();
  const lockOnce = async (number) => (await client.lock(`lock:${number}`, { ttlMs: 60_000 })).release();
  await closedLoop(lockOnce, 1_024, (started) => started < locks);
  const perSecond = Math.round((locks * 1_000) / (performance.now() - startMs));
  console.log(`${locks} locks taken and released, ${perSecond} a second`);
}

async function putIfUnchanged(key, ifVersion) {
  const condition = ifVersion === undefined ? { ifAbsent: true } : { ifVersion };
  const { applied, version } = await client.put(key, value, condition);
  if (!applied) throw new Error(`the condition on ${key} was refused`);
  return version;
}

/** Goes round 10,000 keys. A key has one write in flight, which expects the version that the previous write returned. */
function onManyKeys(write) {
  const versions = new Array(10_000).fill(undefined);
  const isBusy = new Uint8Array(versions.length);
  let next = 0;
  return async () => {
    do next = (next + 1) % versions.length;
    while (isBusy[next] === 1);
    const index = next;
    isBusy[index] = 1;
    versions[index] = await write(`key:${index}`, versions[index]);
    isBusy[index] = 0;
  };
}

function compare(title, sides) {
  return compareRates(title, sides, turns);
}
