import { promisify } from 'node:util';

import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { open } from '@kv/storage';
import { createManualClock } from '@kv/testing';

import { KvFastifySessionStore } from '../src/fastify.js';
import { KvSessionStore, type KvSessionStoreOptions } from '../src/index.js';

const clock = createManualClock({ nowMs: 1_750_000_000_000 });
const stored = await open(':memory:', {}, { clock });
afterAll(() => stored.close());

describe.each([KvSessionStore, KvFastifySessionStore])('a new %p', (Store) => {
  it.each([
    [{ ttlMs: NaN }, /^ttlMs: NaN .* write 86_400_000/],
    [{ ttlMs: 0 }, /^ttlMs: 0 .* Infinity/],
    [{ ttlMs: -1 }, /^ttlMs: -1/],
    [{ ttlMs: '1d' }, /^ttlMs: a number of milliseconds/],
    [{ ttlMs: null }, /^ttlMs: a number of milliseconds/],
    [{ touchAfterMs: NaN }, /^touchAfterMs: NaN/],
    [{ touchAfterMs: -1 }, /^touchAfterMs: -1/],
    [{ touchAfterMs: Infinity }, /^touchAfterMs: Infinity/],
    [{ touchAfter: 60 }, /did you mean touchAfterMs/],
    [{ prefix: '\ud800' }, /prefix holds half of a surrogate pair/],
  ])('refuses %p', (options, message) => {
    expect(() => new Store(stored, options as object)).toThrow(message);
  });

  it('refuses a wrapper that cannot tell versions', () => {
    expect(() => new Store({ put: () => undefined } as never)).toThrow('without a wrapper');
  });
});

it('the store for Fastify refuses touchAfterMs, and names the option of Fastify', () => {
  expect(() => new KvFastifySessionStore(stored, { touchAfterMs: 1 } as object)).toThrow('rolling: false');
});

/** Saves a session. The function that it returns makes a request after a pause, and returns the time left to the session. */
async function loggedIn(options: KvSessionStoreOptions, maxAge: number | null) {
  const store = new KvSessionStore(stored, options, { clock });
  const session = (originalMaxAge: number | null) => ({
    cookie: { originalMaxAge, expires: originalMaxAge ? new Date(clock.nowMs() + originalMaxAge) : null },
    visits: 1,
  });
  await promisify(store.set.bind(store))('id', session(maxAge));
  return async (pauseMs: number, newMaxAge = maxAge) => {
    clock.advance(pauseMs);
    await promisify(store.get.bind(store))('id');
    await promisify(store.touch.bind(store))('id', session(newMaxAge));
    return (stored.getEntry('session:id')!.expiresAtMs ?? Infinity) - clock.nowMs();
  };
}

it('ttlMs: Infinity keeps a session for ever', async () => {
  const request = await loggedIn({ ttlMs: Infinity }, null);
  expect(await request(1e9)).toBe(Infinity);
});

it.each([
  ['has no expiry, with ttlMs: Infinity', { ttlMs: Infinity }, null],
  ['expires in a thousand years', {}, 3e13],
])('a renewal removes the expiry of a session whose cookie now %s', async (_, options, maxAge) => {
  const request = await loggedIn(options, 600_000);
  expect(await request(1_000, maxAge)).toBe(Infinity);
});

it('a store without touchAfterMs reads no clock, which a simulation would forbid', async () => {
  const nowMs = jest.fn(() => 0);
  const store = new KvSessionStore(stored, {}, { clock: { nowMs } });
  const session = { cookie: { originalMaxAge: null }, visits: 1 };
  await promisify(store.set.bind(store))('id', session);
  await promisify(store.touch.bind(store))('id', session);
  expect(nowMs).not.toHaveBeenCalled();
});

describe.each([
  ['with an expiry', 600_000],
  ['without an expiry', null],
])('touchAfterMs, for a cookie %s,', (_name, maxAge) => {
  const ttlMs = 600_000;

  it('is off by default', async () => {
    const request = await loggedIn({ ttlMs }, maxAge);
    expect(await request(1)).toBe(600_000);
  });

  it('skips touches until one adds that much', async () => {
    const request = await loggedIn({ ttlMs, touchAfterMs: 60_000 }, maxAge);
    const left = [await request(30_000), await request(29_999), await request(1), await request(1)];
    expect(left).toEqual([570_000, 540_001, 600_000, 599_999]);
  });

  it('does not skip a touch that shortens the session', async () => {
    const request = await loggedIn({ ttlMs, touchAfterMs: 60_000 }, maxAge);
    expect(await request(0, 590_000)).toBe(590_000);
  });

  it('keeps an active user logged in although it exceeds the lifetime', async () => {
    const request = await loggedIn({ ttlMs, touchAfterMs: 86_400_000 }, maxAge);
    const left = [await request(200_000), await request(200_000), await request(200_000)];
    expect(left).toEqual([400_000, 600_000, 400_000]);
  });
});
