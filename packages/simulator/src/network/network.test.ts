import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { World } from '../world/world.js';
import { Network } from './network.js';

/** The first letter of a host is its zone. */
function orderedNetwork() {
  const world = new World();
  const network = new Network(
    { delayMs: 0, delayVariesMs: 0, isOrdered: true },
    { world, random: createSeededRandom(1) },
  );
  for (const host of ['a1', 'a2', 'b1', 'c1']) network.place(host, host[0]);
  return { world, network, wait: () => world.run(() => world.sleep(10_000)) };
}

describe('an ordered link', () => {
  const packets = Array.from({ length: 300 }, (_, index) => index);

  it('delivers all packets in order despite jitter and loss', async () => {
    const { network, wait } = orderedNetwork();
    const link = Object.assign(network.link('a1', 'b1'), { jitterMs: 50, loss: 0.2 });
    const arrived: number[] = [];
    for (const packet of packets) network.send(link, () => arrived.push(packet));
    await wait();
    expect(arrived).toEqual(packets);
  });

  it('holds all packets during a cut, and then delivers them in order', async () => {
    const { network, wait } = orderedNetwork();
    const heal = network.cutOff('a', 1);
    const arrived: number[] = [];
    for (const packet of packets) network.send(network.link('a1', 'b1'), () => arrived.push(packet));
    await wait();
    expect(arrived).toEqual([]);
    heal();
    await wait();
    expect(arrived).toEqual(packets);
  });
});

it('a throttled host is slow in one direction, also within its zone, and keeps the order when that ends', async () => {
  const { world, network, wait } = orderedNetwork();
  const restore = network.throttle('a1', 'from', 8);
  const arrivals: string[] = [];
  const send = (from: string, to: string, bytes: number): void =>
    network.send(network.link(from, to), () => arrivals.push(`${from}>${to} ${bytes}: ${world.nowMs}`), {
      bytes: bytes - 80,
    });
  send('a1', 'a2', 4_000);
  send('a2', 'a1', 4_000);
  send('a2', 'b1', 4_000);
  send('a1', 'a2', 5_000);
  restore();
  send('a1', 'a2', 6_000);
  await wait();
  expect(arrivals).toEqual([
    'a2>a1 4000: 0',
    'a2>b1 4000: 0',
    'a1>a2 4000: 4',
    'a1>a2 5000: 4',
    'a1>a2 6000: 4',
  ]);
});

it('the hosts of a zone share its bandwidth in each direction, and other traffic does not wait', async () => {
  const { world, network, wait } = orderedNetwork();
  network.uplinks.limit('a', 8);
  const expectedMs = { 'a1>b1': 10, 'a2>c1': 20, 'b1>a1': 10, 'a1>a2': 0, 'b1>c1': 0 };
  const arrivalsMs: Record<string, number> = {};
  for (const path of Object.keys(expectedMs)) {
    const link = network.link(...(path.split('>') as [string, string]));
    network.send(link, () => (arrivalsMs[path] = world.nowMs), { bytes: 9_920 });
  }
  await wait();
  expect(arrivalsMs).toEqual(expectedMs);
  expect(network.uplinks.carriedBytes).toBe(40_000);
});
