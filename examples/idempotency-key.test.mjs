/** These tests move the time on, so they have a cluster of their own. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { testCluster } from '@kv/simulator';

import { createOnce } from './idempotency-key.mjs';

/** The lock of a dead process has expired after this time. */
const lockExpiryMs = 11_000;

let cluster;

beforeAll(async () => {
  cluster = await testCluster({ nodes: 1, time: 'ticking' });
});

afterAll(() => cluster.stop());

const newClient = () => cluster.client({ valueEncoding: 'json' });
const never = () => new Promise(() => undefined);

/** Returns a payment provider. `work` charges each time, so only `once` keeps it from charging twice. */
function createProvider() {
  const charges = [];
  const work = async (id) => `receipt ${charges.push(id)}`;
  const recover = async (id) => (charges.includes(id) ? 'receipt 1' : work(id));
  return { charges, work, recover };
}

/** Runs a request in a process that dies right after the given step, and resolves then. */
function dieAfter(lastStep, id, provider) {
  const client = newClient();
  return new Promise((resolve, reject) => {
    async function step(name, running) {
      const result = await running;
      if (name !== lastStep) return result;
      resolve(client.close());
      return never();
    }
    const store = {
      tryLock: (key) => step('taking the lock', client.tryLock(key)),
      put: (key, value, options) => step(`storing ${value.state}`, client.put(key, value, options)),
    };
    const work = () => step('charging', provider.work(id));
    const recover = () => step('recovering', provider.recover(id));
    createOnce(store)(id, work, recover).then(() => reject(new Error(`no step ${lastStep}`)), reject);
  });
}

it('carries out a request once although it reaches two processes', async () => {
  const [first, second] = [1, 2].map(() => createOnce(newClient()));
  const fail = () => Promise.reject(new Error('charged twice'));
  const again = () => second('repeated', fail, fail);
  const done = await first('repeated', async () => {
    expect(await again()).toEqual({ state: 'pending' });
    return 'receipt';
  });
  expect(done).toEqual({ state: 'done', result: 'receipt' });
  expect(await again()).toEqual(done);
});

it.each([
  [['taking the lock']],
  [['storing pending']],
  [['charging']],
  [['storing done']],
  [['storing pending', 'recovering']],
  [['charging', 'recovering']],
])('finishes a request with one charge if its processes die after %j', async (steps) => {
  const id = steps.join();
  const provider = createProvider();
  for (const step of steps) {
    await dieAfter(step, id, provider);
    await cluster.advanceTime(lockExpiryMs);
  }
  const answer = await createOnce(newClient())(id, provider.work, provider.recover);
  expect(answer).toEqual({ state: 'done', result: 'receipt 1' });
  expect(provider.charges).toEqual([id]);
});

it('recovers at once after the work has thrown, and stays pending without a recovery', async () => {
  const once = createOnce(newClient());
  const { charges, work, recover } = createProvider();
  const chargeAndFail = (id) => work(id).then(() => Promise.reject(new Error('no answer')));
  await expect(once('failed', chargeAndFail)).rejects.toThrow('no answer');
  expect(await once('failed', work)).toEqual({ state: 'pending' });
  expect(await once('failed', work, recover)).toEqual({ state: 'done', result: 'receipt 1' });
  expect(charges).toEqual(['failed']);
});

it('gives a process that was frozen the result of its recovery', async () => {
  const [frozen, other] = [1, 2].map(() => createOnce(newClient()));
  const answer = await frozen('frozen', async () => {
    await cluster.advanceTime(lockExpiryMs);
    await other('frozen', never, async () => 'recovered');
    return 'late';
  });
  expect(answer).toEqual({ state: 'done', result: 'recovered' });
});
