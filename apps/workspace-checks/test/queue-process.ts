import { Queue } from '@kv/queue';
import { createSeededRandom } from '@kv/testing';

import type { World } from './simulated.js';

let seed = 0;

/** Returns the client and the queue of a process whose wall clock is off by `skewMs`. */
export function processOf(world: World, skewMs = 0, client = world.client()) {
  const clock = { monotonicMs: world.nowMs, nowMs: () => world.dateMs() + skewMs };
  const after = (delayMs: number, callback: () => void) => {
    let isOn = true;
    void world.sleep(delayMs).then(() => isOn && callback());
    return () => (isOn = false);
  };
  const timers = { after, nextTurn: (callback: () => void) => void after(0, callback) };
  const queue = new Queue<number>(client, 'mail', { clock, timers, random: createSeededRandom((seed += 1)) });
  return { client, queue };
}
