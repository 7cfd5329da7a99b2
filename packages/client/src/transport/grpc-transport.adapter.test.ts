import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants, createServer as createHttp2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import {
  ConsistencyLevel,
  GetRequest,
  GetResponse,
  type Operation,
  type OperationResult,
  PreviousState,
  PutResponse,
  SessionRequest,
} from '@kv/proto';
import { ticking } from '@kv/testing';
import { createServer, type Server, ServerError, Status } from 'nice-grpc';

import {
  askedOfEveryNode,
  cleanups,
  failWith,
  type Methods,
  now,
  serve,
  status,
  tickingPorts,
} from '../../test/grpc-node.js';
import { KvClient } from '../index.js';
import type { ClientConnection, Exchange } from './transport.js';

function connect(endpoint: string) {
  const connection = tickingPorts.transport.connect(endpoint);
  cleanups.push(() => connection.close());
  return connection;
}

function never(): AbortSignal {
  return new AbortController().signal;
}

const get = (key = 'k', timeoutMs = 0): Operation => ({
  id: 0,
  timeoutMs,
  get: GetRequest.fromPartial({ key: Buffer.from(key) }),
});

/** What becomes of a batch: results by place, and the failure of the rest. */
function exchanged(connection: ClientConnection, operations: readonly Operation[]) {
  const results = new Map<number, OperationResult>();
  let exchange: Exchange | undefined;
  const done = new Promise<Map<number, OperationResult>>((resolve, reject) => {
    exchange = connection.exchange(operations, {
      onResult: (index, result) => results.set(index, result),
      onResultsEnd: () => {
        if (results.size === operations.length) resolve(results);
      },
      onFailure: reject,
    });
  });
  done.catch(() => undefined);
  return { done, results, exchange: exchange! };
}

const found = (value: string): Omit<OperationResult, 'id'> => ({
  get: GetResponse.fromPartial({ found: true, value: Buffer.from(value) }),
});

const scanRequest = {
  prefix: Buffer.alloc(0),
  after: Buffer.alloc(0),
  limit: 0,
  consistency: ConsistencyLevel.QUORUM,
};

describe('the gRPC transport', () => {
  it('sends an operation with its remaining time, and returns its result', async () => {
    const told: unknown[] = [];
    const { endpoint } = await serve({
      answer: ({ get: asked, timeoutMs }) => {
        told.push([asked!.key.toString(), timeoutMs]);
        return found('v');
      },
    });
    const results = await exchanged(connect(endpoint), [get('k', 250)]).done;
    expect(results.get(0)!.get!.value.toString()).toBe('v');
    expect(told).toEqual([['k', 250]]);
  });

  it('matches results to their operations in any order, over one stream', async () => {
    const sessions = new Set<unknown>();
    const { endpoint } = await serve({
      answer: async ({ get: asked }, { context }) => {
        sessions.add(context);
        const text = asked!.key.toString();
        await ticking.sleep(text.includes('1') ? 20 : 0);
        if (text.includes('2')) throw new KvError('disk-full', text, { outcome: 'not-applied' });
        return found(text);
      },
    });
    const connection = connect(endpoint);
    const batches = ['a', 'b', 'c'].map((name) =>
      exchanged(connection, [get(`${name}0`), get(`${name}1`), get(`${name}2`)]),
    );
    for (const [index, { done }] of batches.entries()) {
      const results = await done;
      const name = 'abc'[index]!;
      expect([0, 1].map((at) => results.get(at)!.get!.value.toString())).toEqual([`${name}0`, `${name}1`]);
      expect(results.get(2)!.error).toMatchObject({ code: 'disk-full', message: `${name}2` });
    }
    expect(sessions.size).toBe(1);
  });

  it('passes on the code and message of an error that ends a stream', async () => {
    const { endpoint } = await serve({
      async *scan(_, context) {
        await Promise.resolve();
        yield { next: Buffer.from('a') };
        failWith(new KvError('corrupt', 'partition 3 is damaged'), context);
      },
    });
    const answers = connect(endpoint).scan(scanRequest, { signal: never() })[Symbol.asyncIterator]();
    expect((await answers.next()).value).toMatchObject({ next: Buffer.from('a') });
    await expect(answers.next()).rejects.toMatchObject({
      code: 'corrupt',
      message: 'partition 3 is damaged',
    });
  });

  it('fails as not applied if it cannot connect', async () => {
    const { endpoint, server } = await serve({});
    await server.shutdown();
    await expect(exchanged(connect(endpoint), [get()]).done).rejects.toMatchObject({
      code: 'unavailable',
      outcome: 'not-applied',
    });
  });

  it('fails operations as unknown when their connection breaks, and reconnects', async () => {
    const dying: { server?: Server } = {};
    const { endpoint, server } = await serve({
      answer: ({ get: asked }) => {
        if (asked!.key.toString() === 'quick') return found('v');
        dying.server?.forceShutdown();
        return new Promise(() => undefined);
      },
    });
    dying.server = server;
    const connection = connect(endpoint);
    await exchanged(connection, [get('quick')]).done;
    const { done } = exchanged(connection, [get('slow'), get('slow')]);
    await expect(done).rejects.toMatchObject({ name: 'KvError', outcome: 'unknown' });
    await serve({ answer: () => found('again') }, Number(endpoint.split(':')[1]));
    for (let tries = 0; tries < 100; tries += 1) {
      const results = await exchanged(connection, [get()]).done.catch(() => undefined);
      if (results?.get(0)!.get!.value.toString() === 'again') return;
      await ticking.sleep(20);
    }
    throw new Error('it never connected again');
  });

  it('receives the pending answers of a node that shuts down, and sends it nothing new', async () => {
    let answer = (): void => undefined;
    let came = (): void => undefined;
    const hasCome = new Promise<void>((resolve) => (came = resolve));
    const { endpoint, server } = await serve({
      answer: ({ get: asked }) => {
        if (asked!.key.toString() !== 'slow') return found('v');
        came();
        return new Promise((resolve) => {
          answer = () => resolve(found('late'));
        });
      },
    });
    const connection = connect(endpoint);
    const { done } = exchanged(connection, [get('slow')]);
    await hasCome;
    void server.shutdown();
    const refused = { code: 'unavailable', outcome: 'not-applied' };
    let later: unknown;
    // The node's notice that it stops may not have arrived yet.
    while (later === undefined) later = await exchanged(connection, [get()]).done.then(() => undefined, asIs);
    expect(later).toMatchObject(refused);
    answer();
    expect((await done).get(0)!.get!.value.toString()).toBe('late');
  });

  it.each(['not-applied', undefined] as const)(
    'reports not-applied for a stopping node only if the node says so (%s)',
    async (outcome) => {
      const { endpoint } = await serve({
        answer: (_, { context }) =>
          failWith(new KvError('closed', 'the node is stopping', { outcome }), context),
      });
      await expect(exchanged(connect(endpoint), [get()]).done).rejects.toMatchObject({
        outcome: outcome ?? 'unknown',
      });
    },
  );

  it('does not reopen a stream at once if the node ended it before any answer', async () => {
    let streams = 0;
    const { endpoint } = await serve({
      answer: () => {
        streams += 1;
        throw new ServerError(Status.INTERNAL, 'broken');
      },
    });
    const connection = connect(endpoint);
    await expect(exchanged(connection, [get()]).done).rejects.toMatchObject({ outcome: 'unknown' });
    await expect(exchanged(connection, [get()]).done).rejects.toMatchObject({ outcome: 'not-applied' });
    expect(streams).toBe(1);
  });

  it('fails as not applied if the node does not implement sessions', async () => {
    const server = createServer();
    server.add(askedOfEveryNode, {
      status: () => Promise.resolve(status),
      describe: () => Promise.resolve({}),
    });
    const port = await server.listen('127.0.0.1:0');
    cleanups.push(() => server.forceShutdown());
    await expect(exchanged(connect(`127.0.0.1:${port}`), [get()]).done).rejects.toMatchObject({
      code: 'unimplemented',
      outcome: 'not-applied',
    });
  });

  it('rejects a call on a closed connection as closed and not applied', async () => {
    const { endpoint } = await serve({});
    const connection = connect(endpoint);
    await connection.status({}, { signal: never() });
    connection.close();
    await expect(connection.status({}, { signal: never() })).rejects.toMatchObject({
      code: 'closed',
      outcome: 'not-applied',
    });
  });

  it('rejects a batch on a closed connection as closed and not applied', async () => {
    const { endpoint } = await serve({});
    const connection = connect(endpoint);
    connection.close();
    await expect(exchanged(connection, [get()]).done).rejects.toMatchObject({
      code: 'closed',
      outcome: 'not-applied',
    });
  });

  it('still delivers a pending answer after thousands of aborted calls', async () => {
    let answer = (): void => undefined;
    const { endpoint } = await serve({
      answer: () => new Promise((resolve) => (answer = () => resolve(found('late')))),
      async *scan() {
        yield { next: Buffer.from('a') };
        await new Promise(() => undefined);
      },
    });
    const connection = connect(endpoint);
    const { done } = exchanged(connection, [get('slow')]);
    const giveUp = async () => {
      const call = new AbortController();
      const answers = connection.scan(scanRequest, { signal: call.signal })[Symbol.asyncIterator]();
      await answers.next();
      call.abort();
    };
    for (let round = 0; round < 30; round += 1) await Promise.all(Array.from({ length: 100 }, giveUp));
    answer();
    expect((await done).get(0)!.get!.value.toString()).toBe('late');
  }, 60_000);

  it('keeps its connection over many calls that are answered', async () => {
    const { endpoint } = await serve({});
    const connection = connect(endpoint);
    let disconnects = 0;
    connection.onDisconnect!(() => (disconnects += 1));
    for (let round = 0; round < 7; round += 1)
      await Promise.all(Array.from({ length: 100 }, () => connection.status({}, { signal: never() })));
    expect(disconnects).toBe(0);
  }, 60_000);

  it('fails as not applied if the stream of a call is refused, as after a GOAWAY', async () => {
    const server = createHttp2Server().on('stream', (stream) => {
      stream.on('error', () => undefined).close(constants.NGHTTP2_REFUSED_STREAM);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    cleanups.push(() => void server.close());
    const connection = connect(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    await expect(connection.status({}, { signal: never() })).rejects.toMatchObject({
      code: 'unavailable',
      outcome: 'not-applied',
    });
  });

  it.each([
    [2 ** 31 - 1, '999999999'],
    [0.2, '1'],
    [-3, '1'],
  ])('sends a timeout of %d ms as %s, which every node accepts', async (timeoutMs, told) => {
    const headers: unknown[] = [];
    const server = createHttp2Server().on('stream', (stream, { 'kv-timeout-ms': header }) => {
      headers.push(header);
      stream.on('error', () => undefined).close(constants.NGHTTP2_REFUSED_STREAM);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    cleanups.push(() => void server.close());
    const connection = connect(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    await expect(connection.describe({}, { signal: never(), timeoutMs })).rejects.toThrow();
    expect(headers).toEqual([told]);
  });

  it('cancels an abandoned operation at the node, and reports no result for it', async () => {
    let came = (): void => undefined;
    let gone = (): void => undefined;
    const hasCome = new Promise<void>((resolve) => (came = resolve));
    const isTold = new Promise<void>((resolve) => (gone = resolve));
    const { endpoint } = await serve({
      answer: async ({ get: asked }, { cancelled }) => {
        if (asked!.key.toString() === 'given up') {
          came();
          await cancelled();
          gone();
        }
        return found('v');
      },
    });
    const connection = connect(endpoint);
    const { exchange, results } = exchanged(connection, [get(), get('given up')]);
    await hasCome;
    exchange.cancel(1);
    exchange.cancel(1);
    await isTold;
    await exchanged(connection, [get()]).done;
    expect([...results.keys()]).toEqual([0]);
  });

  it('does not send an operation that was cancelled before the connection was made', async () => {
    const asked: string[] = [];
    const { endpoint } = await serve({
      answer: (operation) => {
        asked.push(operation.get!.key.toString());
        return found('v');
      },
    });
    const connection = connect(endpoint);
    const { exchange } = exchanged(connection, [get('a'), get('b')]);
    exchange.cancel(0);
    await exchanged(connection, [get('c')]).done;
    expect(asked).toEqual(['b', 'c']);
  });

  it('never sends an empty request, whose zero bytes a frame socket would take for a ping', async () => {
    const sizes: number[] = [];
    const { endpoint } = await serve({
      answer: () => found('v'),
      onRequest: ({ operations, cancelled }) => sizes.push(operations.length + cancelled.length),
    });
    const connection = connect(endpoint);
    exchanged(connection, [get()]).exchange.cancel(0);
    const answered = exchanged(connection, [get(), get()]);
    await answered.done;
    answered.exchange.cancel(0);
    exchanged(connection, []);
    await exchanged(connection, [get(), get(), get()]).done;
    expect(SessionRequest.encode(SessionRequest.create()).finish()).toHaveLength(0);
    expect(sizes).toEqual([2, 3]);
  });

  it('carries values of a mebibyte and larger answers', async () => {
    const entries = Array.from({ length: 6 }, (_, i) => ({
      key: Buffer.from(String(i)),
      value: Buffer.alloc(1024 * 1024, i),
      version: { timestamp: now, node: 1 },
    }));
    const { endpoint } = await serve({
      answer: ({ put }) =>
        put === undefined
          ? { ticket: { ticket: { timestamp: now, node: 1 }, serverTime: now } }
          : {
              put: PutResponse.fromPartial({
                previous: PreviousState.VALUE,
                previousValue: put.value,
                version: {},
              }),
            },
      async *scan() {
        await Promise.resolve();
        yield { entries };
      },
    });
    const client = new KvClient([endpoint], { valueEncoding: 'binary' }, tickingPorts);
    cleanups.push(() => client.close());
    const value = new Uint8Array(1024 * 1024).fill(7);
    const { previous } = await client.put('k', value);
    expect(Buffer.compare(previous as Uint8Array, value)).toBe(0);
    const found = [];
    for await (const { key } of client.scan()) found.push(key);
    expect(found).toHaveLength(6);
  });
});

function asIs(error: unknown): unknown {
  return error;
}

describe('a client over gRPC', () => {
  it('keeps working under fake timers that a test installs later', async () => {
    const { endpoint } = await serve({ answer: () => found('v') });
    const { setTimeout, setImmediate, setInterval } = globalThis;
    const never = () => 0;
    Object.assign(globalThis, { setTimeout: never, setImmediate: never, setInterval: never });
    try {
      const client = new KvClient([endpoint], { timeoutMs: 60_000 });
      cleanups.push(() => client.close());
      await client.ready();
      expect(await client.get('k')).toBe('v');
      await expect(client.get('k', { signal: AbortSignal.abort('gone') })).rejects.toBe('gone');
    } finally {
      Object.assign(globalThis, { setTimeout, setImmediate, setInterval });
    }
  });

  it('accepts the largest timeout', async () => {
    const { endpoint } = await serve({
      async *scan() {
        await Promise.resolve();
        yield { entries: [] };
      },
    });
    const client = new KvClient([endpoint]);
    cleanups.push(() => client.close());
    for (let count = 0; count < 20; count += 1) {
      for await (const entry of client.scan({ timeoutMs: 2_147_483_647 })) throw new Error(entry.key);
    }
  });

  it('lets the process end after unref(), without waiting for a timer', async () => {
    const { endpoint } = await serve({ answer: () => found('v') });
    // Timers of more than a second never fire here, so one that kept the process alive would prevent its exit.
    const script = `
      const after = setTimeout;
      globalThis.setTimeout = (callback, ms) => after(callback, ms > 1_000 ? 2 ** 31 - 1 : ms);
      const { KvClient } = await import(${JSON.stringify(new URL('../../dist/index.js', import.meta.url).href)});
      const client = new KvClient([${JSON.stringify(endpoint)}], { timeoutMs: 60_000 }).unref();
      console.log(await client.get('k'));
    `;
    const child = spawn(process.execPath, ['--input-type=module', '-e', script], { timeout: 30_000 });
    let output = '';
    child.stdout.on('data', (chunk) => (output += String(chunk)));
    expect(await once(child, 'close')).toEqual([0, null]);
    expect(output).toBe('v\n');
  }, 60_000);

  it('does not use another cluster that has taken over an address', async () => {
    const own = (name: string): Methods => ({ answer: () => found(name) });
    const nodes = [await serve(own('0')), await serve(own('1'))];
    const client = new KvClient(
      nodes.map(({ endpoint }) => endpoint),
      {},
      tickingPorts,
    );
    cleanups.push(() => client.close());
    const used = Number(await client.get('k'));
    const { server, endpoint } = nodes[used]!;
    server.forceShutdown();
    await serve({ ...own('stray'), clusterId: 'another' }, Number(endpoint.split(':')[1]));
    // Wait until the client has a new connection there.
    while (!(await client.status(endpoint).catch(() => false)));
    expect(await client.get('k')).toBe(String(1 - used));
  });

  it('fails over to a node that is up, and later finds a restarted node', async () => {
    const answering = (name: string): Methods => ({ answer: () => found(name) });
    const first = await serve(answering('first'));
    const second = await serve(answering('second'));
    const client = new KvClient([first.endpoint, second.endpoint], {}, tickingPorts);
    cleanups.push(() => client.close());
    await client.ready();
    const before = await client.get('k');
    const [stopped, other] = before === 'first' ? [first, second] : [second, first];
    stopped.server.forceShutdown();
    expect(await client.get('k')).toBe(before === 'first' ? 'second' : 'first');

    other.server.forceShutdown();
    await expect(client.get('k')).rejects.toMatchObject({ code: 'unavailable' });
    await serve(answering('again'), Number(stopped.endpoint.split(':')[1]));
    await client.ready();
    expect(await client.get('k')).toBe('again');
  });
});
