import { describe, expect, it } from '@jest/globals';
import { deleteKey } from '@kv/arguments';
import { ConsistencyLevel } from '@kv/proto';

import { answerLost, refused, twoClients } from './two-clients.js';

const plusOne = (text: string | undefined): string => String(Number(text ?? 0) + 1);
const never = (): Promise<string> => new Promise(() => undefined);

describe('update', () => {
  it('creates, changes and deletes a key, and returns the new value', async () => {
    const { cluster, client, sent, settle } = twoClients({ consistency: 'one' });
    expect(await settle(client.update('k', plusOne))).toBe('1');
    expect(await settle(client.update('k', (text) => Promise.resolve(plusOne(text))))).toBe('2');
    expect(await settle(client.update('k', () => deleteKey))).toBeUndefined();
    expect(await settle(client.update('k', () => undefined))).toBeUndefined();
    expect(cluster.stored.size).toBe(0);
    expect(sent('get')[0]).toMatchObject({ consistency: ConsistencyLevel.LINEARIZABLE });
  });

  it('deletes a key if the function returns deleteKey, at once or in a promise', async () => {
    const { cluster, client, settle } = twoClients();
    await settle(client.put('a', '1'));
    await settle(client.put('b', '1'));
    expect(await settle(client.update('a', () => deleteKey))).toBeUndefined();
    expect(await settle(client.update('b', () => Promise.resolve(deleteKey)))).toBeUndefined();
    expect(await settle(client.update('absent', () => deleteKey))).toBeUndefined();
    expect(cluster.stored.size).toBe(0);
  });

  it('stores null and other falsy values', async () => {
    const { client, settle } = twoClients({ valueEncoding: 'json' });
    for (const value of [null, 0, '', false]) {
      expect(await settle(client.update('k', () => value))).toBe(value);
      expect(await settle(client.get('k'))).toBe(value);
    }
  });

  it('keeps the expiry unless it is given one', async () => {
    const { cluster, client, pass, settle } = twoClients();
    const expiryAfter = async (options: object) => {
      await settle(client.update('k', plusOne, options));
      return (await settle(client.getEntry('k')))!.expiresAtMs;
    };
    const expiresAtMs = await expiryAfter({ ttlMs: 1_000 });
    await pass(100);
    expect(await expiryAfter({})).toBe(expiresAtMs);
    expect(await expiryAfter({ ttlMs: 50 })).toBe(cluster.nowMs() + 50);
    expect(await expiryAfter({ keepTtl: false })).toBeUndefined();
  });

  it('retries with the entry that a conflict returned, without another read', async () => {
    const { client, other, sent, settle } = twoClients();
    const updated = client.update('k', async (text) => {
      if (text === undefined) await other.put('k', '10');
      return plusOne(text);
    });
    expect(await settle(updated)).toBe('11');
    expect(sent('get')).toHaveLength(1);
  });

  it('fails as not applied if the key changes until the deadline', async () => {
    const { cluster, client, other, settle } = twoClients();
    const updated = client.update(
      'k',
      async () => {
        await new Promise<void>((resolve) => void cluster.timers.after(30, resolve));
        await other.increment('k');
        return 'mine';
      },
      { timeoutMs: 500 },
    );
    await expect(settle(updated)).rejects.toMatchObject({ code: 'timeout', outcome: 'not-applied' });
    await expect(updated).rejects.toThrow(/the key changed \d+ times/);
  });

  it('also names the conflicts in the errors of the calls that wait behind the losing one', async () => {
    const { client, other, pass, settle } = twoClients();
    const lose = async () => {
      await pass(30);
      return String(await other.increment('k'));
    };
    const calls = [500, 400, 500].map((timeoutMs) => client.update('k', lose, { timeoutMs }).catch(String));
    const named = expect.stringMatching(/the key changed \d+ times/);
    expect(await settle(Promise.all(calls))).toEqual([named, named, named]);
  });

  it.each([
    [300, /the key changed 1 times/],
    [10, /too few replicas/],
  ])(
    'names a conflict after %i of 500 ms in the error only if it took most of the time',
    async (ms, cause) => {
      const { cluster, client, other, pass, settle } = twoClients();
      const change = async (text: string | undefined) => {
        if (text === undefined) await pass(ms).then(() => other.put('k', 'theirs'));
        else cluster.faults.putIf.push(...Array<typeof refused>(100).fill(refused));
        return 'mine';
      };
      await expect(settle(client.update('k', change, { timeoutMs: 500 }))).rejects.toMatchObject({
        code: 'unavailable',
        outcome: 'not-applied',
        message: expect.stringMatching(cause),
      });
    },
  );

  it('does not call the function again after an unknown outcome', async () => {
    const { cluster, client, settle } = twoClients();
    cluster.faults.putIf.push(answerLost);
    await expect(settle(client.update('k', plusOne))).rejects.toMatchObject({ outcome: 'unknown' });
    expect(await settle(client.get('k'))).toBe('1');
  });

  it('runs the calls of one client in order and once each, however long their queue takes', async () => {
    const { cluster, client, sent, settle } = twoClients();
    const calls = Array.from({ length: 20 }, (_, index) => index + 1);
    cluster.faults.putIf.push(...calls.map(() => ({ slowMs: 300 })));
    expect(await settle(Promise.all(calls.map(() => client.update('k', plusOne))))).toEqual(
      calls.map(String),
    );
    expect(sent('putIf')).toHaveLength(20);
  });

  it('passes on what the function throws, and serves the next call', async () => {
    const { client, settle } = twoClients();
    const error = new Error('no funds');
    const calls = [client.update('k', () => Promise.reject(error)), client.update('k', plusOne)];
    expect(await settle(Promise.allSettled(calls))).toMatchObject([{ reason: error }, { value: '1' }]);
  });

  it('rejects with an explanation if its function updates the same key', async () => {
    const { client, settle } = twoClients();
    const atOnce = client.update('k', () => client.update('k', plusOne));
    await expect(settle(atOnce)).rejects.toThrow(/must not update the same key/);
    const later = client.update(
      'k',
      async () => {
        await client.get('other');
        return client.update('k', plusOne);
      },
      { timeoutMs: 100 },
    );
    await expect(settle(later)).rejects.toThrow(/must not update the same key/);
  });

  it('stops waiting at its own time-out, at its signal and when the client closes', async () => {
    const { client, settle } = twoClients();
    const controller = new AbortController();
    const running = client.update('k', never);
    const aborted = client.update('k', plusOne, { signal: controller.signal });
    const queued = client.update('k', plusOne);
    await expect(settle(client.update('k', plusOne, { timeoutMs: 50 }))).rejects.toMatchObject({
      code: 'timeout',
    });
    controller.abort('enough');
    await expect(aborted).rejects.toBe('enough');
    void client.close();
    const closed = { reason: { code: 'closed', outcome: 'not-applied' } };
    expect(await Promise.allSettled([running, queued])).toMatchObject([closed, closed]);
  });

  it('rejects calls beyond operationsMax instead of queueing them', async () => {
    const { client, settle } = twoClients({ operationsMax: 2 });
    const results = await settle(Promise.allSettled([1, 2, 3, 4].map(() => client.update('k', plusOne))));
    expect(results).toMatchObject([
      { value: '1' },
      { value: '2' },
      { value: '3' },
      { reason: { code: 'overloaded' } },
    ]);
  });
});
