import { setTimeout as sleep } from 'node:timers/promises';

import { expect, it, jest } from '@jest/globals';

import { testCluster } from '../src/index.js';

it('a test cluster works while the date is faked, and its clients count an expiry from that date', async () => {
  jest.useFakeTimers({ now: Date.UTC(2001, 0), doNotFake: ['nextTick'] });
  const cluster = await testCluster();
  try {
    const client = cluster.client({ timeoutMs: 60_000 });
    for (const year of [2001, 2040, 1999]) {
      jest.setSystemTime(Date.UTC(year, 0));
      await client.put('k', 'v', { expiresAtMs: Date.now() + 3_600_000 });
      jest.setSystemTime(Date.UTC(year + 1, 0));
      expect(await client.get('k')).toBe('v');
      await cluster.advanceTime(3_601_000);
      expect(await client.get('k')).toBeUndefined();
    }
  } finally {
    jest.useRealTimers();
    await cluster.stop();
  }
});

it('a write that is delayed on its way still expires at its date', async () => {
  const cluster = await testCluster({ latencyMs: 10 });
  try {
    const client = cluster.client({ timeoutMs: 60_000 });
    await client.put('touch', 'v');
    const expiresAtMs = Date.now() + 600_000;
    const writes = {
      put: client.put('put', 'v', { expiresAtMs }),
      linearizable: client.put('linearizable', 'v', { expiresAtMs, consistency: 'linearizable' }),
      putMany: client.putMany([{ key: 'putMany', value: 'v', expiresAtMs }]),
      ifAbsent: client.put('ifAbsent', 'v', { expiresAtMs, ifAbsent: true }),
      increment: client.increment('increment', 1, { expiresAtMs }),
      touch: client.touch('touch', { expiresAtMs }),
      update: client.update('update', () => (setTimeout(freeze, 2), 'v'), { expiresAtMs }),
    };
    await sleep(2);
    freeze();
    await Promise.all(Object.values(writes));

    const moved = [];
    for (const key of Object.keys(writes)) {
      const entry = await client.getEntry(key);
      if (!(Math.abs(entry!.expiresAtMs! - expiresAtMs) <= 500)) moved.push(key);
    }
    expect(moved).toEqual([]);
  } finally {
    await cluster.stop();
  }
});

/** Stops the client and all nodes, which share this thread, while requests are on their way. */
function freeze(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
}
