import { afterEach } from '@jest/globals';
import { open } from '@kv/storage';
import { ticking } from '@kv/testing';

import { Queue, type QueueOptions } from '../src/index.js';

const stores: { close(): Promise<void> }[] = [];

afterEach(async () => {
  for (const store of stores.splice(0)) await store.close();
});

export const { sleep } = ticking;

/** Opens a queue on a store in memory. Closing the store after the test stops its workers. */
export async function embeddedQueue<Output = unknown, Input = Output>(
  options: QueueOptions<Output, Input> = {},
) {
  const ports = { clock: ticking.clock, timers: ticking.timers };
  const store = await open(':memory:', {}, ports);
  stores.push(store);
  return { store, ports, queue: new Queue(store, 'mail', { ...ports, ...options }) };
}

export async function until(isReached: () => unknown): Promise<void> {
  while (!(await isReached())) await sleep(5);
}
