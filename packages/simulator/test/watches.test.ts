import { expect, it } from '@jest/globals';
import { KvClient } from '@kv/client';
import { WatchRequest } from '@kv/proto';

import { drawPlan } from '../src/index.js';
import { createSimulatedCluster } from '../src/machines/simulated-cluster.js';
import { createClientTransport } from '../src/network/client-transport.js';
import { startCluster, stopCluster } from '../src/runner/start-and-stop.js';
import { createSimulatedTimers } from '../src/world/simulated-timers.js';
import { World } from '../src/world/world.js';

const hourMs = 3_600_000;

it('a node whose clock is wrong vouches for no watch until the clock is put right', async () => {
  const world = new World();
  const cluster = createSimulatedCluster(drawPlan(1, { nodes: 3 }), { world, bug: undefined });
  const machine = cluster.machines[0]!;
  const client = cluster.createClient([machine.host]);
  const isMarked = await world.run(async () => {
    await startCluster(cluster.machines, world);
    const watcher = client.watch({ keys: { key: 'k' } });
    const isMarkedWithin = async (ms: number): Promise<boolean> => {
      const { nowMs } = world;
      await world.sleep(ms);
      return watcher.vouchedMs > nowMs;
    };
    const before = await isMarkedWithin(3_000);
    await machine.stop();
    machine.clock.jump(hourMs);
    machine.start();
    const meanwhile = await isMarkedWithin(8_000);
    machine.clock.jump(-hourMs);
    const after = await isMarkedWithin(20_000);
    watcher.close({ isAtEnd: false });
    await stopCluster({ ...cluster, clients: [client] }, world);
    return { before, meanwhile, after };
  });
  expect(isMarked).toEqual({ before: true, meanwhile: false, after: true });
  expect(cluster.evidence.problems).toEqual([]);
}, 60_000);

it('a slow reader skips the old states that would wait for it in the window of HTTP/2', async () => {
  const world = new World();
  const cluster = createSimulatedCluster(drawPlan(1, { nodes: 3 }), { world, bug: undefined });
  const { host } = cluster.machines[0]!;
  const machine = cluster.createClient([host]);
  const transport = createClientTransport(machine.host, {
    network: cluster.network,
    process: machine.process,
  });
  const ports = {
    transport,
    clock: machine.clock,
    timers: createSimulatedTimers(world, machine),
    random: cluster.random,
  };
  const client = new KvClient(host, {}, ports);
  const [states, valueBytes] = [24, 256 * 1024];
  const told = await world.run(async () => {
    await startCluster(cluster.machines, world);
    const connection = transport.connect(host);
    const request = WatchRequest.create({ key: Buffer.from('k') });
    const pages = connection.watch!(request, { signal: new AbortController().signal })[
      Symbol.asyncIterator
    ]();
    const watch = client.watch({ key: 'k' });
    await Promise.all([pages.next().then(() => pages.next()), watch.next()]);
    for (let state = 1; state <= states; state += 1) {
      await client.put('k', String(state).padEnd(valueBytes));
      await world.sleep(200);
    }
    const [onTheWire, toTheReader]: [number[], number[]] = [[], []];
    for await (const { entries } of { [Symbol.asyncIterator]: () => pages }) {
      onTheWire.push(...entries.map(({ value }) => Number(value.toString())));
      if (onTheWire.includes(states)) break;
    }
    for await (const event of watch) {
      if (event.type === 'put') toTheReader.push(Number(event.value));
      if (toTheReader.includes(states)) break;
    }
    connection.close();
    await client.close();
    await stopCluster({ ...cluster, clients: [machine] }, world);
    return { onTheWire, toTheReader };
  });
  const window = Array.from({ length: (4 * 1024 * 1024) / valueBytes }, (_, index) => index + 1);
  expect(told).toEqual({ onTheWire: [...window, states], toTheReader: [states] });
}, 60_000);
