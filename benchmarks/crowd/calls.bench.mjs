/**
 * The CPU time that one node needs for each thing that a client asks of it, in this checkout and in another built one. One request is
 * in flight at a time, as with a quiet client. The simulator's costs follow these proportions. The last line has the cost of an idle client.
 *
 *     node benchmarks/crowd/calls.bench.mjs OTHER_CHECKOUT [--turns 5] [--count 1000] [--idle-seconds 20]
 *
 * @needs linux
 * @quick --turns 1 --count 50 --idle-seconds 1
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import {
  importFrom,
  inTurns,
  print,
  printRatio,
  temporaryDirectory,
  usageOf,
} from '../dist/harness/index.js';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    turns: { type: 'string', default: '5' },
    count: { type: 'string', default: '1000' },
    'idle-seconds': { type: 'string', default: '20' },
  },
});
const call = { signal: new AbortController().signal };
const asGrpc = { tcpFrames: false };

/** Each request gets a side, and resolves once the node has answered. */
const requests = {
  get: ({ client }) => client.get('key'),
  check: ({ connection }) => (connection.check ?? connection.status).call(connection, {}, call),
  status: ({ connection }) => connection.status({}, call),
  describe: ({ connection }) => connection.describe({}, call),
  'connection with a status': async ({ connect }) => {
    const connection = connect();
    await connection.status({}, call);
    connection.close();
  },
};

const sides = [await open(resolve(import.meta.dirname, '../..')), await open(positionals[0])];
try {
  for (const [name, request] of Object.entries(requests)) {
    const measurements = sides.map((side) => () => cpuUsOf(request, side));
    await inTurns(measurements, 2);
    printRatio(name, await inTurns(measurements, Number(options.turns)), (us) => `${Math.round(us)} µs`);
  }
  await measureIdleClients(sides[0]);
} finally {
  for (const { stop } of sides) await stop();
}

async function open(root) {
  const { startLocalCluster } = await importFrom(root, 'apps/local-cluster');
  const { grpcTransport, KvClient } = await importFrom(root, 'packages/client');
  const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0, nodes: 1 });
  const client = new KvClient(cluster.endpoints, asGrpc);
  await client.put('key', 'value');
  const connect = () => grpcTransport(asGrpc).connect(cluster.endpoints[0]);
  const connection = connect();
  const stop = async () => {
    connection.close();
    await client.close();
    await cluster.stop();
  };
  const newClient = () => new KvClient(cluster.endpoints);
  return { client, newClient, connection, connect, stop, pids: cluster.nodes.map(({ pid }) => pid) };
}

async function cpuUsOf(request, side) {
  const count = Number(options.count);
  const beforeSeconds = usageOf(side.pids).cpuSeconds;
  for (let done = 0; done < count; done += 1) await request(side);
  return (1e6 * (usageOf(side.pids).cpuSeconds - beforeSeconds)) / count;
}

async function measureIdleClients({ newClient, pids }) {
  const seconds = Number(options['idle-seconds']);
  const cpuSecondsOfWait = async () => {
    const beforeSeconds = usageOf(pids).cpuSeconds;
    await sleep(1_000 * seconds);
    return usageOf(pids).cpuSeconds - beforeSeconds;
  };
  const withoutSeconds = await cpuSecondsOfWait();
  const clients = Array.from({ length: Number(options.count) }, newClient);
  for (const client of clients) await client.get('key');
  const addedSeconds = (await cpuSecondsOfWait()) - withoutSeconds;
  await Promise.all(clients.map((client) => client.close()));
  print(`an idle client: ${Math.round((1e6 * addedSeconds) / seconds / clients.length)} µs a second`);
}
