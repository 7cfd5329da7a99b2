/**
 * The cost of commits and transactions on three nodes at durability `always`. A ratio is the median of short turns, since a machine's
 * speed changes from second to second. etcd is left out where it is not installed.
 *
 *     node benchmarks/transactions/transactions.bench.mjs [turns, 9] [transfers, 1000000]
 *
 * A transfer reads two of 10,000 accounts, and then writes both. On etcd that is two gets, and one transaction that compares both revisions.
 *
 * @quick 1 1000
 */
import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import {
  closedLoop,
  compareRates,
  inParallel,
  printMemoryAround,
  quantile,
  rateOf,
  temporaryDirectory,
} from '../dist/harness/index.js';
import { startEtcd } from '../dist/peers/etcd-servers.js';
import { openEtcdTransactions } from '../dist/peers/etcd.js';
import { versionOf } from '../dist/peers/program.js';
import { transfer, twoAccounts } from './transfer.mjs';

const [turns = 9, transfers = 1_000_000] = process.argv.slice(2).map(Number);
const accounts = 10_000;
/** On two cores V8 needs this long to compile the nodes' code, and slows the load down meanwhile. */
const compileMs = Math.min(turns * 4_000, 36_000);
/** With 256 in flight a transfer takes a few tenths of a second, so a shorter turn would mostly measure its own start and end. */
const loadedTurnMs = 3_000;

const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  durability: 'always',
});
const { endpoints } = cluster;
const connect = () => new KvClient(endpoints, { timeoutMs: 30_000, valueEncoding: 'json' });
const client = connect();
try {
  await closedLoop(
    (number) => client.put(`account:${number}`, 0),
    256,
    (started) => started < accounts,
  );
  if (turns > 0) {
    await rateOf(() => transfer(client, accounts), { inFlight: 256, forMs: compileMs });
    await besideConditionalPut();
    await besideEtcd();
    await underContention();
  }
  if (transfers > 0) await printMemoryAround({ client, endpoints }, manyTransfers);
} finally {
  await client.close();
  await cluster.stop();
}

async function besideConditionalPut() {
  const versions = new Map();
  const conditionOn = (key) => (versions.has(key) ? { ifVersion: versions.get(key) } : { ifAbsent: true });
  const put = async (number) => {
    const key = `single:${number % 1_000}`;
    const { applied, version } = await client.put(key, number, conditionOn(key));
    if (!applied) throw new Error(`the condition on ${key} was refused`);
    versions.set(key, version);
  };
  const commit = async (number) => {
    const keys = [`first:${number % 1_000}`, `second:${number % 1_000}`];
    const result = await client.commit({
      checks: keys.map((key) => ({ key, ...conditionOn(key) })),
      writes: keys.map((key) => ({ type: 'put', key, value: number })),
    });
    if (!result.applied) throw new Error(`the checks of ${result.failedKeys} failed`);
    keys.forEach((key, index) => versions.set(key, result.versions[index]));
  };
  // With one in flight the ratio of the times is the inverse of that of the rates.
  const sides = [put, commit].map((operation) => ({ operation, inFlight: 1 }));
  await compareRates('a commit of two keys ÷ a conditional put, one in flight, time', sides, turns);
}

async function besideEtcd() {
  if (versionOf('etcd') === undefined) return console.log('etcd is not installed');
  const servers = await startEtcd();
  try {
    const etcd = await openEtcdTransactions(servers.endpoints);
    const sides = [() => transfer(client, accounts), () => etcd.transfer(...twoAccounts(accounts))];
    for (const inFlight of [6, 256]) {
      await compareRates(
        `transfers among ${accounts} accounts ÷ the same on etcd, ${inFlight} in flight, rate`,
        sides.map((operation) => ({ operation, inFlight })),
        turns,
        loadedTurnMs,
      );
    }
    etcd.close();
  } finally {
    await servers.stop();
  }
}

/** Each client has its own connections, so no client can order the transactions of another. */
async function underContention() {
  const forMs = turns * 1_000;
  const endMs = performance.now() + forMs;
  const counts = new Array(16).fill(0);
  const attempts = [];
  const timesMs = [];
  await inParallel(counts.length, async (index) => {
    const own = connect();
    for (let startMs; (startMs = performance.now()) < endMs; counts[index] += 1) {
      attempts.push(await transfer(own, 10));
      timesMs.push(performance.now() - startMs);
    }
    await own.close();
  });
  const mean = attempts.reduce((sum, count) => sum + count) / attempts.length;
  console.log(
    `16 clients on 10 accounts: ${Math.round((attempts.length * 1_000) / forMs)} transfers a second`,
  );
  console.log(`  transfers of one client: ${Math.min(...counts)} to ${Math.max(...counts)}`);
  console.log(`  attempts of a transfer: ${mean.toFixed(1)} on average, ${quantile(attempts, 1)} at most`);
  console.log(
    `  time: median ${quantile(timesMs, 0.5).toFixed(0)} ms, longest ${quantile(timesMs, 1).toFixed(0)} ms`,
  );
}

async function manyTransfers() {
  const startMs = performance.now();
  await closedLoop(
    () => transfer(client, accounts),
    256,
    (started) => started < transfers,
  );
  console.log(
    `${transfers} transfers, ${Math.round((transfers * 1_000) / (performance.now() - startMs))} a second`,
  );
}
