import { once } from 'node:events';

import { describe, expect, it } from '@jest/globals';
import { physicalMs, type Timestamp } from '@kv/hlc';
import type { ManualClock } from '@kv/testing';

import { isLockEntry, KvClient } from '../src/index.js';
import { answerLost, refused, requestLost, twoClients } from './two-clients.js';

const ttlMs = 2_000;
const many = <T>(item: T): T[] => Array.from({ length: 500 }, () => item);

describe('a lock', () => {
  it('excludes others far beyond its time to live, until it is released', async () => {
    const { cluster, client, other, pass, settle } = twoClients({ valueEncoding: 'json' });
    const lock = await settle(client.lock('l', { ttlMs }));
    expect(lock.token).toBe((await settle(client.getEntry('l')))!.version.timestamp);
    await pass(3 * ttlMs);
    expect(await settle(other.tryLock('l'))).toBeUndefined();
    expect(await settle(client.tryLock('l'))).toBeUndefined();
    const waiting = other.lock('l');
    await settle(Promise.all([lock.release(), lock.release()]));
    const next = await settle(waiting);
    expect(next.token).toBeGreaterThan(lock.token);
    expect(lock.signal.aborted).toBe(false);
    await settle(Promise.resolve(next[Symbol.asyncDispose]()));
    expect(cluster.stored.size).toBe(0);
  });

  it('is granted to the waiters of one client in order, without polling', async () => {
    const { client, sent, pass, settle } = twoClients();
    const first = await settle(client.lock('l'));
    const order: number[] = [];
    const waiters = [1, 2, 3].map(async (index) => {
      const lock = await client.lock('l');
      order.push(index);
      await lock.release();
    });
    await pass(1_000);
    await settle(Promise.all([first.release(), ...waiters]));
    expect(order).toEqual([1, 2, 3]);
    expect(sent('putIf')).toHaveLength(4);
  });

  it.each([
    ['has read the queue since', 10_000, []],
    ['cannot read the queue, and the place is over five minutes old', 301_000, many(refused)],
  ])('skips the tombstone of an earlier place in the queue if the client %s', async (_, ageMs, faults) => {
    const { cluster, client, other, sent, settle } = twoClients();
    await settle(other.lock('l', { ttlMs: 3_600_000 }));
    const wait = () => settle(client.lock('l', { timeoutMs: 100 }).catch(() => undefined));
    await wait();
    const oldPlace = sent('putIf').find(({ key }) => String(key).includes('wait/'))!['key'] as Buffer;
    await cluster.timers.advanceAsync(ageMs);
    cluster.faults.range.push(...faults);
    await wait();
    await wait();
    expect(oldPlace.compare(sent('range').at(-1)!['from'] as Buffer)).toBe(-1);
  });

  it('aborts its signal when its client closes, and goes to a waiter when it expires', async () => {
    const { cluster, client, other, settle } = twoClients();
    const lock = await settle(client.lock('l', { ttlMs }));
    const { expiresAtMs } = (await settle(client.getEntry('l')))!;
    await client.close();
    expect(lock.signal.reason).toMatchObject({ code: 'closed' });
    await lock.release();
    await settle(other.lock('l'));
    expect(Math.floor((cluster.nowMs() - expiresAtMs!) / 10)).toBe(0);
  });

  it('is lost a second before it expires if it cannot be extended', async () => {
    const { cluster, client, pass, settle } = twoClients();
    const lock = await settle(client.lock('l', { ttlMs }));
    const { signal } = lock;
    cluster.faults.putIf.push(...many(refused));
    await pass(950);
    expect(signal.aborted).toBe(false);
    await pass(50);
    expect(signal.reason).toMatchObject({
      code: 'timeout',
      message: expect.stringContaining('too few replicas'),
    });
  });

  it('is lost when its key is overwritten, and then leaves that key alone', async () => {
    const { client, other, pass, settle } = twoClients();
    const lock = await settle(client.lock('l', { ttlMs }));
    await pass(10);
    await settle(other.put('l', 'theirs'));
    await pass(400);
    expect(lock.signal.aborted).toBe(true);
    await settle(lock.release());
    expect(await settle(other.get('l'))).toBe('theirs');
  });

  it.each([
    ['answer', answerLost],
    ['request', requestLost],
  ])('is acquired, extended and released although the first %s of each step is lost', async (_, fault) => {
    const { cluster, client, pass, settle } = twoClients();
    cluster.faults.putIf.push(fault, undefined, fault);
    cluster.faults.deleteIf.push(fault);
    const lock = (await settle(client.tryLock('l', { ttlMs })))!;
    await pass(2 * ttlMs);
    await settle(lock.release());
    expect(lock.signal.aborted).toBe(false);
    expect(cluster.stored.size).toBe(0);
  });

  it.each([
    ['a lost answer', [answerLost], 0],
    ['a lost answer and a lost request', [answerLost, requestLost], 0],
    ['a lost request and a lost answer', [requestLost, answerLost], 0],
    ['a refusal and a lost answer', [refused, answerLost], 1],
  ])('counts its lease from the first extension that may be stored, after %s', async (_, faults, first) => {
    const { cluster, client, other, settle } = twoClients();
    const { signal } = await settle(client.lock('l', { ttlMs: 10_000 }));
    const acquiredAtMs = cluster.nowMs();
    // One request finds the new version, and no later one gets through.
    cluster.faults.putIf.push(...faults, undefined, ...many(refused));
    await settle(once(signal, 'abort'));
    const { serverTime } = cluster.calls.filter(({ method }) => method === 'putIf')[1 + first]!;
    const extendedAtMs = physicalMs(serverTime as Timestamp);
    expect(cluster.nowMs() - acquiredAtMs).toBeGreaterThan(11_000);
    expect(cluster.nowMs() - extendedAtMs).toBeLessThan(9_002);
    expect((await settle(other.getEntry('l')))!.expiresAtMs! - cluster.nowMs()).toBeGreaterThanOrEqual(1_000);
  });

  it('does not extend its lease by a lost request, even if another client has rewritten its value', async () => {
    const { cluster, client, other, settle } = twoClients();
    const { signal } = await settle(client.lock('l', { ttlMs: 10_000 }));
    const acquiredAtMs = cluster.nowMs();
    await settle(other.put('l', (await settle(other.get('l')))!, { ttlMs: 10_000 }));
    cluster.faults.putIf.push(requestLost, undefined, ...many(refused));
    await settle(once(signal, 'abort'));
    expect(cluster.nowMs() - acquiredAtMs).toBeLessThan(9_100);
  });

  it('is kept while one node does not answer an extension', async () => {
    const { cluster, client, pass, settle } = twoClients();
    const lock = await settle(client.lock('l', { ttlMs }));
    cluster.faults.putIf.push('hang');
    await pass(2 * ttlMs);
    expect(lock.signal.aborted).toBe(false);
  });

  it('is kept on disks so slow that an extension takes more than half of the remaining lease', async () => {
    const { cluster, client, pass, settle } = twoClients();
    cluster.faults.putIf.push({ slowMs: 800 }, ...many({ slowMs: 1_500 }));
    const lock = await settle(client.lock('l', { ttlMs: 5_000 }));
    await pass(15_000);
    expect(lock.signal.aborted).toBe(false);
  });

  it('is released although an extension has changed its version unnoticed', async () => {
    const { cluster, client, pass, settle } = twoClients();
    const lock = await settle(client.lock('l', { ttlMs }));
    cluster.faults.putIf.push(answerLost, ...many(refused));
    await pass(400);
    await settle(lock.release());
    expect(cluster.stored.size).toBe(0);
  });

  it('is not returned with a lease that a slow answer has used up', async () => {
    const { cluster, client, settle } = twoClients();
    cluster.faults.putIf.push({ slowMs: 1_200 });
    expect((await settle(client.lock('l', { ttlMs }))).signal.aborted).toBe(false);
  });

  it('is freed if its request takes effect after the caller gave up', async () => {
    const { cluster, client, pass } = twoClients();
    const controller = new AbortController();
    cluster.faults.putIf.push({ slowMs: 300 });
    const given = client.lock('l', { signal: controller.signal });
    await pass(50);
    controller.abort('enough');
    await expect(given).rejects.toBe('enough');
    await pass(300);
    expect(cluster.stored.size).toBe(1);
    await pass(2_000);
    expect(cluster.stored.size).toBe(0);
  });

  it('times out with a message that says that another caller holds it', async () => {
    const { client, other, settle } = twoClients();
    await settle(other.lock('l'));
    await expect(settle(client.lock('l', { timeoutMs: 200 }))).rejects.toThrow('found it held by another');
  });

  it.each(['lock', 'tryLock'] as const)(
    'fails in %s on a key with ordinary data, and names the cause',
    async (method) => {
      const { client, other, settle } = twoClients();
      await settle(other.put('l', 'theirs'));
      await expect(settle(client[method]('l', { timeoutMs: 200 }))).rejects.toMatchObject({
        code: 'invalid-argument',
        outcome: 'not-applied',
        message: expect.stringMatching(/ordinary data.*a key of its own/),
      });
      expect(await settle(other.get('l'))).toBe('theirs');
    },
  );

  it('is waited for through an outage, until the timeout or until the client closes', async () => {
    const { cluster, client, other, pass, settle } = twoClients({ timeoutMs: 100 });
    await settle(other.lock('l', { ttlMs: 60_000 }));
    await expect(settle(client.lock('l', { timeoutMs: 200 }))).rejects.toMatchObject({
      code: 'timeout',
      reason: 'lock-not-acquired',
    });
    cluster.faults.putIf.push(undefined, ...many(refused));
    const waiters = Promise.allSettled([client.lock('l'), client.lock('l')]);
    await pass(2_000);
    await client.close();
    expect(await waiters).toMatchObject([{ reason: { code: 'closed' } }, { reason: { code: 'closed' } }]);
  });

  it('times out with a message that names the earlier call of the same client', async () => {
    const { client, settle } = twoClients();
    await settle(client.lock('l'));
    await expect(settle(client.lock('l', { timeoutMs: 200 }))).rejects.toThrow('behind an earlier call');
  });

  it('rejects if the cluster is unavailable at the first request', async () => {
    const { cluster, client, settle } = twoClients({ timeoutMs: 100 });
    cluster.faults.putIf.push(...many(refused));
    await expect(settle(client.lock('l'))).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('aborts the writes that were given its signal when it is lost', async () => {
    const { client, other, pass, settle } = twoClients();
    const { signal } = await settle(client.lock('l', { ttlMs }));
    await settle(other.delete('l'));
    await pass(400);
    await expect(settle(client.putMany([['k', 'v']], { signal }))).rejects.toThrow(/lock was lost/);
  });

  it('sends no request if the signal has aborted already', async () => {
    const { cluster, client, pass } = twoClients();
    const signal = AbortSignal.abort('enough');
    await expect(client.lock('l', { signal })).rejects.toBe('enough');
    await expect(client.tryLock('l', { signal })).rejects.toBe('enough');
    await pass(10);
    expect(cluster.calls).toEqual([]);
  });

  it('is recognised by isLockEntry, unlike an ordinary entry', async () => {
    const { client, settle } = twoClients({ valueEncoding: 'binary' });
    await settle(client.lock('l'));
    await settle(client.put('k', 'lock:1', { ttlMs }));
    const entries = await settle(Promise.all([client.getEntry('l'), client.getEntry('k')]));
    expect(entries.map((entry) => isLockEntry(entry!))).toEqual([true, false]);
  });

  it('rejects a ttlMs below the minimum', async () => {
    await expect(twoClients().client.lock('l', { ttlMs: 500 })).rejects.toThrow(/at least 2000, not 500/);
  });
});

describe('a lock with permits or a label', () => {
  it('never has more holders than the largest number of permits that a caller gave', async () => {
    const { client, other, settle } = twoClients();
    const plain = await settle(other.lock('l'));
    const more = [
      await settle(client.lock('l', { permits: 2 })),
      await settle(client.lock('l', { permits: 3 })),
    ];
    expect([plain, ...more].map(({ permit }) => permit)).toEqual([0, 1, 2]);
    for (const permits of [1, 2, 3]) expect(await settle(other.tryLock('l', { permits }))).toBeUndefined();
  });

  it.each(['release', 'cancel'] as const)('leaves no key after %s', async (method) => {
    const { cluster, client, settle } = twoClients();
    const minHoldMs = method === 'cancel' ? 60_000 : 0;
    const lock = await settle(client.lock('l', { permits: 3, label: 'host', minHoldMs }));
    expect(cluster.stored.size).toBe(2);
    await settle(lock[method]());
    expect(cluster.stored.size).toBe(0);
  });

  it('is acquired although its label cannot be stored, and stores the label later', async () => {
    const { cluster, client, pass, settle } = twoClients();
    cluster.faults.putIf.push(undefined, ...many(refused));
    await settle(client.lock('l', { label: 'host' }));
    expect(cluster.stored.size).toBe(1);
    cluster.faults.putIf.length = 0;
    await pass(4_000);
    expect(cluster.stored.size).toBe(2);
  });

  it.each([
    ['no permit', 'l', { permits: 0 }, /^permits/],
    ['65 permits', 'l', { permits: 65 }, /^permits/],
    ['permits for a name of the greatest length', 'l'.repeat(1_024), { permits: 2 }, /^permits.*1024 bytes/],
    ['a long label', 'l', { label: 'x'.repeat(1_024) }, /^label.*1024 bytes/],
    ['a label that is no string', 'l', { label: 7 as never }, /^label: a string/],
  ])('refuses %s', async (_, name, options, message) => {
    await expect(twoClients().client.lock(name, options)).rejects.toThrow(message);
  });

  it('rejects permits with JSON keys, and stores no undecodable key while it waits', async () => {
    const { cluster, pass, settle } = twoClients();
    const connect = () => new KvClient(['a:1'], { keyEncoding: 'json' }, cluster.ports);
    await expect(connect().lock({ id: 1 }, { permits: 2 })).rejects.toThrow('utf8 or binary keys');
    const lock = await settle(connect().lock({ id: 1 }));
    const waiting = connect().lock({ id: 1 });
    await pass(500);
    expect([...cluster.stored.keys()]).toEqual(['{"id":1}']);
    await settle(lock.release());
    expect((await settle(waiting)).token).toBeGreaterThan(lock.token);
  });
});

describe('a lock whose machine was suspended', () => {
  async function suspended(forMs: number) {
    const clients = twoClients();
    const { signal } = await clients.settle(clients.client.lock('l', { ttlMs: 60_000 }));
    (clients.cluster.ports.clock as ManualClock).jump(forMs);
    return { ...clients, signal };
  }

  it('aborts its signal within a second if its lease is over', async () => {
    const { signal, pass } = await suspended(60_000);
    await pass(1_000);
    expect(signal.reason).toMatchObject({ code: 'timeout' });
  });

  it('is extended in time if a part of its lease is left', async () => {
    const { signal, other, pass, settle } = await suspended(55_000);
    await pass(30_000);
    expect([signal.aborted, await settle(other.tryLock('l'))]).toEqual([false, undefined]);
  });

  it('is still lost in time if the wall clock was set back instead', async () => {
    const { cluster, signal, pass } = await suspended(-3_600_000);
    cluster.faults.putIf.push(...many(refused), ...many(refused));
    await pass(59_000);
    expect(signal.aborted).toBe(true);
  });
});

describe('a lock with minHoldMs', () => {
  it.each([
    ['released', 1_500],
    ['released', 8_000],
    ['disposed', 8_000],
    ['closed', 8_000],
  ])('that is %s early stays held for %i ms, and no longer', async (how, minHoldMs) => {
    const { client, other, pass, settle } = twoClients();
    const lock = (await settle(client.tryLock('l', { ttlMs, minHoldMs })))!;
    await pass(1_000);
    if (how === 'closed') await client.close();
    else await settle(Promise.resolve(how === 'released' ? lock.release() : lock[Symbol.asyncDispose]()));
    await pass(minHoldMs - 1_100);
    expect(await settle(other.tryLock('l'))).toBeUndefined();
    await pass(200);
    expect(await settle(other.tryLock('l'))).toBeDefined();
  });

  it('counts from the acquisition, not from the start of the wait, and is free at once after that time', async () => {
    const { cluster, client, other, pass, settle } = twoClients();
    const first = await settle(other.lock('l'));
    const waiting = client.lock('l', { ttlMs, minHoldMs: 4_000 });
    await pass(2_000);
    await settle(first.release());
    const lock = await settle(waiting);
    await pass(1_000);
    expect((await settle(client.getEntry('l')))!.expiresAtMs! - cluster.nowMs()).toBeGreaterThan(2_900);
    await pass(3_000);
    await settle(lock.release());
    expect(cluster.stored.size).toBe(0);
  });

  it('is free at once if it is cancelled', async () => {
    const { client, other, settle } = twoClients();
    const lock = await settle(client.lock('l', { minHoldMs: 60_000 }));
    await settle(lock.cancel());
    expect(await settle(other.tryLock('l'))).toBeDefined();
  });

  it('is freed if its caller gave up before getting it', async () => {
    const { cluster, client, pass } = twoClients();
    const controller = new AbortController();
    cluster.faults.putIf.push({ slowMs: 300 });
    const given = client.lock('l', { minHoldMs: 60_000, signal: controller.signal });
    await pass(50);
    controller.abort('enough');
    await expect(given).rejects.toBe('enough');
    await pass(2_300);
    expect(cluster.stored.size).toBe(0);
  });

  it.each([-1, 0.5, 2 ** 31])('rejects a minHoldMs of %d', async (minHoldMs) => {
    await expect(twoClients().client.tryLock('l', { minHoldMs })).rejects.toThrow(/minHoldMs/);
  });
});
