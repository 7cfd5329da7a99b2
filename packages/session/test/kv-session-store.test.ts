import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';

import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { testCluster } from '@kv/simulator';
import { open } from '@kv/storage';
import { createManualClock } from '@kv/testing';
import express from 'express';
import session from 'express-session';

import { KvSessionStore } from '../src/index.js';
import { Pause } from './pause.js';

declare module 'express-session' {
  interface SessionData {
    visits: number;
  }
}

const embedded = await open(':memory:');
const cluster = await testCluster({ nodes: 3, time: 'ticking' });
const servers: Server[] = [];
const pause = new Pause();

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});
afterAll(async () => {
  await embedded.close();
  await cluster.stop();
});

async function serve(store: session.Store, cookie: session.CookieOptions): Promise<string> {
  const app = express();
  app.use(session({ store, secret: 'test', resave: false, saveUninitialized: false, cookie }));
  app.get('/visit', (request, response) => {
    request.session.visits = (request.session.visits ?? 0) + 1;
    response.send(String(request.session.visits));
  });
  app.get('/look', (request, response) => {
    response.send(String(request.session.visits));
  });
  app.get('/login', async (request, response) => {
    await promisify(request.session.regenerate.bind(request.session))();
    request.session.visits = 100;
    response.send('in');
  });
  app.get('/slow', async (request, response) => {
    if ('reload' in request.query) await promisify(request.session.reload.bind(request.session))();
    if ('save' in request.query) await promisify(request.session.save.bind(request.session))();
    await pause.hold();
    request.session.visits = -1;
    await promisify(request.session.save.bind(request.session))();
    response.send('done');
  });
  app.get('/leave', (request, response, next) => {
    request.session.destroy((error) => (error ? next(error) : response.send('left')));
  });
  const server = app.listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Keeps its cookie in the jar, as a browser does. */
function browser(url: string, jar = { cookie: '' }): (path: string) => Promise<string> {
  return async (path) => {
    const response = await fetch(url + path, { headers: { cookie: jar.cookie, connection: 'close' } });
    jar.cookie = response.headers.get('set-cookie')?.split(';')[0] ?? jar.cookie;
    return response.text();
  };
}

type Callback<Result> = (error: unknown, result?: Result) => void;
const answered = <Result>(ask: (callback: Callback<Result>) => void) => promisify(ask)();

describe.each([
  ['an embedded store', embedded],
  ['a cluster', cluster.client()],
  ['a namespace', cluster.client().namespace('tenant', 7)],
])('sessions of express in %s', (_name, stored) => {
  const store = new KvSessionStore(stored);

  it('last from one request to the next, in whichever process, until they are destroyed', async () => {
    const [first, second] = [await serve(store, {}), await serve(new KvSessionStore(stored), {})];
    const visit = browser(first);
    expect([await visit('/visit'), await visit('/visit'), await visit('/look')]).toEqual(['1', '2', '2']);
    const [id] = Object.keys((await answered((callback) => store.all(callback))) ?? {});
    expect(await answered((callback) => store.get(id ?? '', callback))).toMatchObject({ visits: 2 });
    await answered((callback) =>
      store.touch(id ?? '', { cookie: new session.Cookie(), visits: 2 }, callback),
    );
    expect(await visit('/visit')).toBe('3');
    expect(await visit('/leave')).toBe('left');
    expect([await visit('/look'), await browser(second)('/look')]).toEqual(['undefined', 'undefined']);
    expect(await answered((callback) => store.length(callback))).toBe(0);
  });

  it.each(['/slow', '/slow?reload', '/slow?save'])('stay gone when %s saves after a logout', async (path) => {
    const [first, second] = [await serve(store, {}), await serve(new KvSessionStore(stored), {})];
    const jar = { cookie: '' };
    await browser(first, jar)('/visit');
    const slow = browser(second, { ...jar })(path);
    await pause.during(() => browser(first, jar)('/leave'));
    expect(await slow).toBe('done');
    expect(await browser(first, jar)('/look')).toBe('undefined');
  });

  it('stay gone after regenerate, which saves a new session', async () => {
    const url = await serve(store, {});
    const jar = { cookie: '' };
    await browser(url, jar)('/visit');
    const old = { ...jar };
    const slow = browser(url, old)('/slow');
    await pause.during(() => browser(url, jar)('/login'));
    await slow;
    expect([await browser(url, old)('/look'), await browser(url, jar)('/look')]).toEqual([
      'undefined',
      '100',
    ]);
  });

  it('stay gone after clear, also one that its first request has saved', async () => {
    const visit = browser(await serve(store, {}));
    const slow = visit('/slow?save');
    await pause.during(() => answered((callback) => store.clear(callback)));
    await slow;
    expect([await visit('/look'), await visit('/visit'), await visit('/look')]).toEqual([
      'undefined',
      '1',
      '1',
    ]);
  });

  it('take the save of a slow request after other requests have changed and touched them', async () => {
    const [first, second] = [await serve(store, {}), await serve(new KvSessionStore(stored), {})];
    const jar = { cookie: '' };
    const visit = browser(first, jar);
    await visit('/visit');
    const slow = browser(second, jar)('/slow');
    await pause.during(async () => [await visit('/visit'), await visit('/look')]);
    expect([await slow, await visit('/look')]).toEqual(['done', '-1']);
  });
});

describe('a session', () => {
  const clock = createManualClock({ nowMs: 1_750_000_000_000 });
  const data = (expires?: Date): session.SessionData => ({
    cookie: Object.assign(new session.Cookie(), { expires }),
    visits: 1,
  });
  const after = (ms: number) => new Date(clock.nowMs() + ms);

  it('lives as long as its cookie, and anew from each touch', async () => {
    const stored = await open(':memory:', {}, { clock });
    const store = new KvSessionStore(stored, { ttlMs: 500 });
    const found = async (id: string) => (await answered((callback) => store.get(id, callback))) !== undefined;
    await answered((callback) => store.set('until', data(after(1_000)), callback));
    await answered((callback) => store.set('browser', data(), callback));
    await answered((callback) => store.set('ever', data(new Date('9999-12-31')), callback));
    clock.advance(499);
    expect([await found('until'), await found('browser'), await found('ever')]).toEqual([true, true, true]);
    await answered((callback) => store.touch('until', data(after(1_000)), callback));
    await answered((callback) => store.touch('gone', data(after(1_000)), callback));
    clock.advance(999);
    expect([await found('until'), await found('browser'), await found('gone')]).toEqual([true, false, false]);
    clock.advance(1);
    expect([await found('until'), await found('ever')]).toEqual([false, true]);
    await stored.close();
  });

  it('is alone with others of its prefix', async () => {
    const stored = await open(':memory:');
    await stored.put('settings', 'mine');
    const store = new KvSessionStore(stored);
    await answered((callback) => store.set('a', data(), callback));
    expect([...stored.keys()]).toEqual(['session:a', 'settings']);
    await answered((callback) => store.clear(callback));
    expect([...stored.keys()]).toEqual(['settings']);
    await stored.close();
    await expect(answered((callback) => store.get('a', callback))).rejects.toMatchObject({ code: 'closed' });
  });
});
