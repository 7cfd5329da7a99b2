/**
 * Stops and cuts off one of three nodes with TLS, and prints what the others say of it as JSON. It must run in a new network namespace.
 *
 *     node unreachable-peer.mjs DIRECTORY_WITH_CERTIFICATES MAIN_OF_TWO_NODES MAIN_OF_THE_THIRD
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';

const [directory, ...mains] = process.argv.slice(2);
const path = (name) => join(directory, name);
const ip = (command) => execFileSync('ip', command.split(' '));
const endpoints = ['10.0.0.1:50051', '10.0.0.1:50052', '10.0.0.2:50053'];

ip('link set lo up');
ip('netns add far');
ip('link add name near up type veth peer name far netns far');
ip('address add 10.0.0.1/24 dev near');
ip('-netns far address add 10.0.0.2/24 dev far');
ip('-netns far link set far up');
ip('-netns far link set lo up');

const nodes = endpoints.map((endpoint, index) => {
  const [host, port] = endpoint.split(':');
  const main =
    index < 2 ? [process.execPath, mains[0]] : ['ip', 'netns', 'exec', 'far', process.execPath, mains[1]];
  const flags = [
    `--id=node${index}`,
    `--host=${host}`,
    `--port=${port}`,
    `--http-host=${host}`,
    `--http-port=${Number(port) + 1_000}`,
    `--data-dir=${path(`node${index}`)}`,
    `--peers=${endpoints.map((each, number) => `node${number}@${each}`).join()}`,
    `--tls-cert=${path('node.crt')}`,
    `--tls-key=${path('node.key')}`,
    `--tls-ca=${path('ca.crt')}`,
  ];
  const log = openSync(path(`node${index}.log`), 'a');
  const env = { ...process.env, KV_OPEN_ACCESS: 'true' };
  return spawn(main[0], [...main.slice(1), ...flags], { env, stdio: ['ignore', log, log] });
});
const client = new KvClient(endpoints, { tls: { caFile: path('ca.crt') }, timeoutMs: 60_000 });

/** Asks the first node for its status until it passes the test, and returns all members that it has called unreachable meanwhile. */
async function unreachableUntil(isDone) {
  const ids = new Set();
  for (;;) {
    const status = await client.status(endpoints[0]).catch(() => undefined);
    for (const id of status?.unreachable?.ids ?? []) ids.add(id);
    if (status !== undefined && isDone(status)) return [...ids];
    await sleep(10);
  }
}
const roundTripOf = (status) => status.roundTrips.find(({ id }) => id === 'node2')?.roundTripMs;
const isNear = (status) => roundTripOf(status) < 5 && status.unreachable === undefined;

await unreachableUntil((status) => status.serving && isNear(status));
await client.increment('count');

nodes[2].kill('SIGSTOP');
const whileStopped = await unreachableUntil((status) => roundTripOf(status) === undefined);
nodes[2].kill('SIGCONT');
await unreachableUntil(isNear);

// Packets for a wrong MAC address vanish without an error.
ip('neighbour replace 10.0.0.2 dev near lladdr 02:00:00:00:00:00');
const whileCut = await unreachableUntil((status) => status.unreachable !== undefined);
const count = await client.increment('count');
ip('neighbour delete 10.0.0.2 dev near');
await unreachableUntil(isNear);

const [response] = await once(
  get('https://10.0.0.2:51053/metrics', { ca: readFileSync(path('ca.crt')) }),
  'response',
);
const metrics = await text(response);
const logs = nodes.map((_, index) => readFileSync(path(`node${index}.log`), 'utf8')).join('');
process.stdout.write(JSON.stringify({ whileStopped, whileCut, count, metrics, logs }), () => process.exit());
