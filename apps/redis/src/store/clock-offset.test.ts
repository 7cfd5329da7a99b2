import { expect, test } from '@jest/globals';

import type { Client } from '../ports.js';
import { ClockOffset } from './clock-offset.js';

const hourMs = 3_600_000;

/** Each node tells this time while the gateway's clock shows 0, or it is `down` or `frozen`. The gateway knows only the first address. */
function sceneOf(nodes: (number | string)[]) {
  const never = () => new Promise<never>(() => undefined);
  const client = {
    describe: () =>
      Promise.resolve({ members: nodes.map((_, at) => ({ address: String(at), state: 'up' })) }),
    status(id: string) {
      const serverTimeMs = nodes[Number(id)];
      if (serverTimeMs === 'down') return Promise.reject(new Error('down'));
      return serverTimeMs === 'frozen' ? never() : Promise.resolve({ id, serving: true, serverTimeMs });
    },
  } as unknown as Client;
  const offset = new ClockOffset(['0'], { clock: { nowMs: () => 0, monotonicMs: () => 0 }, sleep: never });
  return {
    movedMs: async () =>
      (await offset.localized({ value: Buffer.of(), expiresAtMs: 0 }, client, () => 1))!.expiresAtMs,
    refresh() {
      offset.refresh(client, Infinity);
      return new Promise(setImmediate);
    },
  };
}

test.each([
  [[30, -20, 0], 0],
  [[hourMs, 0, 0], 0],
  [[hourMs, 0, 'down'], 0],
  [[0, hourMs, hourMs], -hourMs],
  [['frozen', -hourMs, -hourMs], hourMs],
  [[-hourMs, 'down', 'down'], hourMs],
])('with the clocks %j an expiry moves by %d ms', async (nodes, expectedMs) => {
  expect(await sceneOf(nodes).movedMs()).toBe(expectedMs);
});

test('no expiry is guessed before a node has told its time', async () => {
  await expect(sceneOf(['down']).movedMs()).rejects.toMatchObject({ code: 'unavailable' });
});

test('the time that two nodes have confirmed changes only when two confirm another', async () => {
  const nodes: (number | string)[] = [0, 0];
  const scene = sceneOf(nodes);
  await scene.refresh();
  nodes.splice(0, 2, hourMs, 'down');
  await scene.refresh();
  expect(await scene.movedMs()).toBe(0);
  nodes[1] = hourMs;
  await scene.refresh();
  expect(await scene.movedMs()).toBe(-hourMs);
});
