/** Runs nodes with the default settings and a client in this process, on virtual time. Every message takes 1 ms, and is counted. */
import { setImmediate as nextTurn } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { createNode, memoryDirectory } from '@kv/node';
import { encodeDirectly, SessionRequest, SessionResponse } from '@kv/proto';
import { ReadRangeResponse, replicaMethods } from '@kv/proto/internal';
import { createManualClock, createMemoryFileSystem, createSeededRandom } from '@kv/testing';

const logger = { debug() {}, info() {}, warn() {}, error() {} };
const callContext = { signal: new AbortController().signal, metadata: new Map() };
const backgroundCalls = new Set(['ping', 'digest', 'round']);

export async function startSimulatedCluster(size) {
  const time = virtualTime();
  const network = countingNetwork(time.timers);
  const ports = { clock: time.clock, timers: time.timers, random: createSeededRandom(1) };
  // All founders vote until the members change. So the cluster starts with one node too many, which is then removed.
  const peers = Array.from({ length: size + 1 }, (_, index) => `n${100 + index}`).map((id) => ({
    id,
    address: `${id}:1`,
  }));
  const start = async ({ id, address }) => {
    const options = { id, host: id, peers, dataDirectory: memoryDirectory };
    const transport = network.nodeTransport(address);
    const node = await createNode(options, {
      ...ports,
      logger,
      transport,
      fileSystem: createMemoryFileSystem(),
    });
    await node.serving();
    return node;
  };
  const nodes = await time.run(Promise.all(peers.map(start)));
  await time.pass(2_000);
  await time.run(nodes[0].change({ remove: [nodes.at(-1).id], replicationFactor: 0 }));
  await time.run(nodes.at(-1).dismissed());
  const client = new KvClient(peers[0].address, {}, { ...ports, transport: network.clientTransport });
  // The client meets the members with its first operations.
  for (let round = 0; round < 3; round += 1) {
    await time.run(client.get('key'));
    await time.pass(1_000);
  }
  return { client, ...time, ...network };
}

/** Keeps timers in one bucket for each millisecond. The timers of `@kv/testing` are too slow here, because they search all timers for the next one. */
function virtualTime() {
  const clock = createManualClock({ nowMs: Date.UTC(2030, 0) });
  const due = new Map();
  let tick = 0;
  const after = (delayMs, callback) => {
    const at = tick + Math.ceil(delayMs);
    const timer = { callback };
    if (!due.has(at)) due.set(at, []);
    due.get(at).push(timer);
    return () => (timer.callback = undefined);
  };
  const step = async () => {
    await nextTurn();
    for (const timer of due.get(tick) ?? []) {
      timer.callback?.();
      await nextTurn();
    }
    due.delete(tick);
    tick += 1;
    clock.advance(1);
  };
  return {
    clock,
    timers: { after, nextTurn: (callback) => void after(0, callback) },
    async pass(ms) {
      for (let passed = 0; passed < ms; passed += 1) await step();
    },
    /** Lets time pass until the promise is settled. */
    async run(promise) {
      const state = { isSettled: false };
      const settled = promise.finally(() => (state.isSettled = true));
      while (!state.isSettled) await step();
      return settled;
    },
  };
}

function countingNetwork(timers) {
  const listening = new Map();
  const counts = new Map();
  let total = 0;
  let background = 0;
  let rangeBytes = 0;
  const travel = (...ends) => {
    total += 1;
    for (const end of ends) counts.set(end, (counts.get(end) ?? 0) + 1);
    return new Promise((resolve) => timers.after(1, resolve));
  };
  const callsOf = (from, to, service, names) =>
    Object.fromEntries(
      names.map((name) => [
        name,
        async (request) => {
          await travel(from, to);
          if (!listening.has(to)) throw new Error(`nothing listens at ${to}`);
          const methods = listening.get(to)[service];
          const response = await methods[name](request, callContext).finally(() => travel(from, to));
          if (backgroundCalls.has(name)) background += 2;
          if (name === 'readRange') rangeBytes += ReadRangeResponse.encode(response).finish().length;
          return response;
        },
      ]),
    );
  const sessionWith = (address) => {
    const waiting = new Map();
    let [session, lastId] = [undefined, 0];
    const emit = async (message) => {
      const { results } = SessionResponse.decode(Buffer.from(message));
      await travel(address);
      const sinks = new Set(results.map(({ id }) => waiting.get(id).sink));
      for (const result of results) {
        const { sink, index } = waiting.get(result.id);
        waiting.delete(result.id);
        sink.onResult(index, result);
      }
      for (const sink of sinks) sink.onResultsEnd();
    };
    return (operations, sink) => {
      for (const [index, operation] of operations.entries())
        waiting.set((operation.id = ++lastId), { sink, index });
      const message = Buffer.from(encodeDirectly(SessionRequest, { operations, cancelled: [] }));
      session ??= listening.get(address).kv.session({ emit });
      void travel(address).then(() => session.receive(message));
      return { cancel() {} };
    };
  };
  const watchAt = (address) =>
    async function* (request, { signal }) {
      await travel(address);
      for await (const page of listening.get(address).kv.watch(request, { ...callContext, signal })) {
        await travel(address);
        yield page;
      }
    };
  return {
    messages: () => total,
    /** Counts the messages of probes, anti-entropy and purging. */
    backgroundMessages: () => background,
    /** Counts the bytes of the pages that owners have sent to the nodes that serve ranges. */
    rangeBytes: () => rangeBytes,
    /** Counts the messages that a node has sent and received. */
    messagesAt: (address) => counts.get(address) ?? 0,
    nodeTransport: (from) => ({
      listen: async ({ port }, services) => {
        listening.set(from, services);
        return { port, setServing() {}, close: async () => listening.delete(from) };
      },
      connect: (to) => ({
        ...callsOf(from, to, 'replica', Object.keys(replicaMethods)),
        describe: () => Promise.reject(new Error('no cluster yet')),
        close() {},
      }),
    }),
    clientTransport: {
      connect: (to) => ({
        ...callsOf('client', to, 'cluster', ['describe', 'status']),
        ...callsOf('client', to, 'kv', ['range']),
        exchange: sessionWith(to),
        watch: watchAt(to),
        close() {},
      }),
    },
  };
}
