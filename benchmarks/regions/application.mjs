/** The application of one region, as a process of its own. It has one operation in flight. */
import { once } from 'node:events';
import { connect } from 'node:net';

import { closedLoop, importFrom, median } from '../dist/harness/index.js';
import { serveParent } from '../dist/harness/worker-process.js';
import { openEtcdMember } from '../dist/peers/etcd.js';
import { transfer, twoAccounts } from '../transactions/transfer.mjs';

/** There are so many keys that the three applications seldom meet on one. */
const keys = 1_000;
const value = 'v'.repeat(100);
const storedKey = () => `stored:${Math.floor(Math.random() * keys)}`;
const newKey = () => `new:${crypto.randomUUID()}`;
const openers = { floor: openFloor, store: openStore, etcd: openEtcd };

/** The system under test has `put` for filling it, and its `operations` by name. */
let system;

serveParent({
  async open({ name, ...target }) {
    system = await openers[name](target);
    return Object.keys(system.operations);
  },
  async fill() {
    const put = (number) =>
      Promise.all([system.put(`stored:${number}`, value), system.put(`account:${number}`, 0)]);
    await closedLoop(put, 100, (started) => started < keys);
  },
  async medianMs({ operation, forMs }) {
    const timesMs = [];
    const endMs = performance.now() + forMs;
    do {
      const startMs = performance.now();
      await system.operations[operation]();
      timesMs.push(performance.now() - startMs);
    } while (performance.now() < endMs);
    return median(timesMs);
  },
});

/** One byte goes to a server and back. The region's own server and the nearest other one are a majority. */
async function openFloor({ endpoints, nearestFirst }) {
  const [own, nearest] = nearestFirst.slice(0, 2).map((region) => {
    const [host, port] = endpoints[region].split(':');
    return connect({ host, port, noDelay: true });
  });
  const roundTrip = (socket) => {
    socket.write('?');
    return once(socket, 'data');
  };
  return { operations: { one: () => roundTrip(own), majority: () => roundTrip(nearest) } };
}

async function openStore({ endpoints, checkout, clientOptions }) {
  const { KvClient } = await importFrom(checkout, 'packages/client');
  const client = new KvClient(endpoints, { valueEncoding: 'json', timeoutMs: 30_000, ...clientOptions });
  return {
    put: (key, stored) => client.put(key, stored),
    operations: {
      get: () => client.get(storedKey()),
      getAtOne: () => client.get(storedKey(), { consistency: 'one' }),
      put: () => client.put(storedKey(), value, { previous: false }),
      quorumPut: () => client.put(storedKey(), value, { previous: false, consistency: 'quorum' }),
      conditionalPut: () => client.put(newKey(), value, { ifAbsent: true }),
      increment: () => client.increment(newKey()),
      transfer: () => transfer(client, keys),
    },
  };
}

async function openEtcd({ endpoints, nearestFirst: [own] }) {
  const etcd = openEtcdMember(endpoints[own], { serializable: false });
  const local = openEtcdMember(endpoints[own], { serializable: true });
  return {
    put: (key, stored) => etcd.put(key, String(stored)),
    operations: {
      get: () => etcd.get(storedKey()),
      localGet: () => local.get(storedKey()),
      put: () => etcd.put(storedKey(), value),
      conditionalPut: () => etcd.putIfUnchanged(newKey(), value),
      increment: () => etcd.increment(newKey()),
      localIncrement: () => local.increment(newKey()),
      transfer: () => etcd.transfer(...twoAccounts(keys)),
      localTransfer: () => local.transfer(...twoAccounts(keys)),
    },
  };
}
