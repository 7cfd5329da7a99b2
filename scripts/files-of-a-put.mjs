// Prints how many source files have a function that runs for one put, from the client to the disks of three nodes:
//
//     node scripts/files-of-a-put.mjs [--list] [CLONE]
//
// CLONE is a clone that was built, by default this one; `--list` names the files. Client and nodes run in this process, talk over
// loopback, and store on disk. V8 counts the calls of every function. Functions that also run while the cluster is idle do not count:
// they belong to probes, repair and timers. Each of the puts is counted alone, until it is acknowledged.
import { mkdtemp, realpath, rm } from 'node:fs/promises';
import { Session } from 'node:inspector/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

const puts = 25;
const warmUpPuts = 500;
const idleMs = 3_000;
/** Records for the third node leave some milliseconds after the put was acknowledged. */
const replicationMs = 100;

const { values, positionals } = parseArgs({ options: { list: { type: 'boolean' } }, allowPositionals: true });
const clone = await realpath(positionals[0] ?? fileURLToPath(new URL('..', import.meta.url)));
const directory = await mkdtemp(join(tmpdir(), 'kv-files-of-a-put-'));
try {
  const filesOfEach = await withCluster(measure);
  const counts = filesOfEach.map((files) => files.length).sort((a, b) => a - b);
  const median = Math.floor(counts.length / 2);
  if (values.list) {
    const typical = filesOfEach.find((files) => files.length === counts[median]);
    for (const file of typical) console.log(file);
  }
  console.log(
    `${counts[median]} files for one put (median of ${puts}; least ${counts[0]}, most ${counts.at(-1)})`,
  );
} finally {
  await rm(directory, { recursive: true, force: true });
}

/** The files of each put. */
async function measure(client) {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  for (let index = 0; index < warmUpPuts; index += 1) await client.put(`key${index}`, 'first');
  const idle = new Set();
  const rest = async () => {
    for (const { name } of await functionsCalled(session)) idle.add(name);
  };
  await pause(replicationMs);
  await functionsCalled(session);
  await pause(idleMs);
  await rest();
  const called = [];
  for (let index = 0; index < puts; index += 1) {
    await client.put(`key${index}`, 'second');
    called.push(await functionsCalled(session));
    await pause(replicationMs);
    await functionsCalled(session);
    await pause(replicationMs);
    await rest();
  }
  session.disconnect();
  return called.map((functions) => [
    ...new Set(functions.filter(({ name }) => !idle.has(name)).map(({ file }) => file)),
  ]);
}

/** Functions of the clone that were called since this was asked last. */
async function functionsCalled(session) {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  return result.flatMap(({ url, functions }) => {
    const file = url.startsWith('file:') ? relative(clone, fileURLToPath(url)) : '..';
    if (file.startsWith('..') || file.includes('node_modules')) return [];
    return functions
      .filter(({ ranges: [whole], functionName }) => whole.count > 0 && functionName !== '')
      .map(({ ranges: [whole] }) => ({ file, name: `${file}:${whole.startOffset}` }));
  });
}

async function withCluster(use) {
  const load = (path) => import(pathToFileURL(join(clone, path, 'dist/index.js')).href);
  const [{ createNode, systemPorts }, { KvClient }] = await Promise.all([
    load('apps/node'),
    load('packages/client'),
  ]);
  const silent = () => undefined;
  const logger = { debug: silent, info: silent, warn: silent, error: silent };
  const ports = await freePorts(3);
  const peers = ports.map((port, index) => ({ id: `node${index + 1}`, address: `127.0.0.1:${port}` }));
  const nodes = await Promise.all(
    peers.map(({ id }) =>
      createNode({ id, peers, dataDirectory: join(directory, id) }, systemPorts({ logger })),
    ),
  );
  await Promise.all(nodes.map((node) => node.serving()));
  const client = new KvClient(peers.map(({ address }) => address));
  try {
    return await use(client);
  } finally {
    await client.close();
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

async function freePorts(count) {
  const { createServer } = await import('node:net');
  const { once } = await import('node:events');
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => server.address().port);
  for (const server of servers) server.close();
  return ports;
}
