/** The order in which clients get a lock, and what that costs, in a simulated cluster on virtual time. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { describe, expect, it } from '@jest/globals';
import type { KvClient, LockOptions } from '@kv/client';

import { clientsOf, keysOf, simulated, type World } from './simulated.js';

/** Lets each client take the lock in a loop, and returns the turns in their order. */
async function takeTurns(
  { sleep, nowMs }: World,
  clients: readonly KvClient[],
  { holdMs, runMs, ...options }: LockOptions & { holdMs: number; runMs: number },
) {
  const turns: { waitMs: number; holders: number; permit: number; token: number }[] = [];
  const endMs = nowMs() + runMs;
  let holders = 0;
  const loop = async (client: KvClient): Promise<void> => {
    while (nowMs() < endMs) {
      const askedMs = nowMs();
      const lock = await client.lock('job', options);
      holders += 1;
      turns.push({ waitMs: nowMs() - askedMs, holders, permit: lock.permit, token: lock.token });
      await sleep(holdMs);
      holders -= 1;
      await lock.release();
    }
  };
  await Promise.all(clients.map(loop));
  return { turns, waitMsMax: Math.max(...turns.map(({ waitMs }) => waitMs)) };
}

async function operationsPerTurn(count: number): Promise<number> {
  return simulated(async (world) => {
    const clients = await clientsOf(world, count);
    let operations = 0;
    const onOperation = (): void => void (operations += 1);
    subscribe('kv:client:operation', onOperation);
    const { turns } = await takeTurns(world, clients, { holdMs: 2, runMs: 600 });
    unsubscribe('kv:client:operation', onOperation);
    return operations / turns.length;
  });
}

/** Lets the clients ask for the lock one after another. A client that is closed leaves its place behind, like one that has died. */
async function queueUp({ sleep, nowMs }: World, clients: readonly KvClient[], options: LockOptions = {}) {
  const served: { index: number; atMs: number }[] = [];
  const calls = [];
  for (const [index, client] of clients.entries()) {
    const turn = client.lock('job', options).then((lock) => {
      served.push({ index, atMs: nowMs() });
      return lock.release();
    });
    calls.push(turn.catch(() => undefined));
    await sleep(100);
  }
  return { served, ended: Promise.all(calls) };
}

describe('clients that wait for a lock', () => {
  it('get it in the order of their arrival, and leave no key behind', async () => {
    await simulated(async (world) => {
      const [holder, ...waiters] = await clientsOf(world, 13);
      const lock = await holder!.lock('job');
      const { served, ended } = await queueUp(world, waiters);
      await lock.release();
      await ended;
      await world.sleep(100);
      expect(served.map(({ index }) => index)).toEqual([...waiters.keys()]);
      expect(await keysOf(holder!)).toEqual([]);
    });
  });

  it('are not starved by clients that take it in a loop', async () => {
    await simulated(async (world) => {
      const { waitMsMax } = await takeTurns(world, await clientsOf(world, 3), { holdMs: 2, runMs: 1_500 });
      expect(waitMsMax).toBeLessThan(300);
    });
  });

  it('cost nothing while there are none', async () => {
    expect(await operationsPerTurn(1)).toBe(2);
  });

  it('cost about as much for each turn if they are 48 as if they are 12', async () => {
    expect(await operationsPerTurn(48)).toBeLessThan(1.5 * (await operationsPerTurn(12)));
  });

  it.each([1, 30])('are delayed by less than a second behind %i that have died', async (dead) => {
    await simulated(async (world) => {
      const [holder, ...waiters] = await clientsOf(world, 1 + dead + 2);
      const lock = await holder!.lock('job');
      const { served, ended } = await queueUp(world, waiters);
      await Promise.all(waiters.slice(0, dead).map((client) => client.close()));
      const releasedMs = world.nowMs();
      await lock.release();
      await ended;
      expect(served).toHaveLength(2);
      expect(served[1]!.atMs - releasedMs).toBeLessThan(1_000);
    });
  });

  it('are delayed by less than a second after the expiry if the holder has died too', async () => {
    await simulated(async (world) => {
      const clients = await clientsOf(world, 14);
      const [holder, ...waiters] = clients;
      await holder!.lock('job', { ttlMs: 2_000 });
      const { served, ended } = await queueUp(world, waiters);
      await Promise.all(clients.slice(0, -1).map((client) => client.close()));
      const diedMs = world.nowMs();
      await ended;
      expect(served[0]!.atMs - diedMs).toBeLessThan(3_000);
    });
  });

  it("give the holder's entry only one new version, however many join behind the first", async () => {
    await simulated(async (world) => {
      const [holder, first, ...later] = await clientsOf(world, 6);
      await holder!.lock('job');
      await queueUp(world, [first!]);
      const told = await holder!.getEntry('job');
      await queueUp(world, later);
      expect(await holder!.getEntry('job')).toEqual(told);
    });
  });

  it('keep their order if they arrive far apart, also after earlier waits', async () => {
    await simulated(async (world) => {
      const [holder, ...waiters] = await clientsOf(world, 4);
      const lock = await holder!.lock('job');
      const served: KvClient[] = [];
      const turns = [];
      for (const waiter of waiters) await waiter.lock('job', { timeoutMs: 100 }).catch(() => undefined);
      for (const waiter of waiters) {
        await world.sleep(8_000);
        turns.push(
          waiter.lock('job').then((lock) => {
            served.push(waiter);
            return lock.release();
          }),
        );
      }
      await world.sleep(100);
      await Promise.all([lock.release(), ...turns]);
      expect(served.map((waiter) => waiters.indexOf(waiter))).toEqual([0, 1, 2]);
    });
  });

  it('take a new place if the queue has moved on without them and they keep losing', async () => {
    await simulated(async (world) => {
      const [holder, waiter] = await clientsOf(world, 2);
      await holder!.lock('job');
      await queueUp(world, [waiter!]);
      const [, oldPlace] = await keysOf(holder!);
      // These are the entries of holders that have come from the queue without seeing the waiter.
      for (const id of [1, 2, 3]) {
        await holder!.put('job', `"lock:11ae11ae${String(id).repeat(24)}"`, { ttlMs: 10_000 });
        await world.sleep(3_000);
      }
      const [, ...places] = await keysOf(holder!);
      expect(places.map((place) => place > oldPlace!)).toEqual([true]);
    });
  });

  it('leave the queue when they give up', async () => {
    await simulated(async (world) => {
      const [holder, waiter] = await clientsOf(world, 2);
      await holder!.lock('job');
      await expect(waiter!.lock('job', { timeoutMs: 200 })).rejects.toMatchObject({ code: 'timeout' });
      await world.sleep(100);
      expect(await keysOf(holder!)).toEqual(['job']);
    });
  });

  it('all fail once its key is overwritten with ordinary data', async () => {
    await simulated(async (world) => {
      const [holder, ...waiters] = await clientsOf(world, 4);
      await holder!.lock('job');
      const results = Promise.allSettled(waiters.map((waiter) => waiter.lock('job', { timeoutMs: 5_000 })));
      await world.sleep(200);
      await holder!.put('job', 'data');
      expect(await results).toMatchObject(waiters.map(() => ({ reason: { code: 'invalid-argument' } })));
    });
  });

  it('wait for the end of minHoldMs', async () => {
    await simulated(async (world) => {
      const [holder, waiter] = await clientsOf(world, 2);
      const askedMs = world.nowMs();
      const lock = await holder!.lock('job', { minHoldMs: 1_500 });
      const { served, ended } = await queueUp(world, [waiter!]);
      await lock.release();
      await ended;
      expect(Math.floor((served[0]!.atMs - askedMs) / 500)).toBe(3);
    });
  });
});

describe('a lock with several permits', () => {
  it('has that many holders, and the tokens of each permit rise', async () => {
    await simulated(async (world) => {
      const { turns } = await takeTurns(world, await clientsOf(world, 6), {
        holdMs: 60,
        runMs: 600,
        permits: 3,
      });
      expect(Math.max(...turns.map(({ holders }) => holders))).toBe(3);
      for (const permit of [0, 1, 2]) {
        const tokens = turns.filter((turn) => turn.permit === permit).map(({ token }) => token);
        expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other));
      }
    });
  });

  it('keeps serving its queue while a dead waiter stands at the head', async () => {
    await simulated(async (world) => {
      const [doomed, ...clients] = await clientsOf(world, 13);
      const looping = takeTurns(world, clients, { holdMs: 60, runMs: 1_200, permits: 3 });
      await world.sleep(200);
      await queueUp(world, [doomed!], { permits: 3 });
      await doomed!.close();
      expect((await looping).waitMsMax).toBeLessThan(550);
    });
  });
});
