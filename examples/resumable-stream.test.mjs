import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import { PassThrough } from 'node:stream';

import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { testCluster } from '@kv/simulator';

import { createStreams } from './resumable-stream.mjs';

let cluster;
const servers = [];

beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
});

afterAll(async () => {
  for (const server of servers) server.close().closeAllConnections();
  await cluster.stop();
});

/** Starts a process of the application, with a client and a server of its own. */
async function startProcess() {
  const client = cluster.client();
  const errors = [];
  const served = [];
  const streams = createStreams(client, { onError: (error) => errors.push(error) });
  const server = createServer((request, response) => {
    served.push(streams.serve(request.url.slice(1), request, response));
  });
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const get = (id, lastId) =>
    fetch(`http://127.0.0.1:${server.address().port}/${id}`, {
      headers: lastId === undefined ? {} : { 'last-event-id': lastId },
    });
  return { ...streams, client, errors, served, get };
}

/** Splits a response into events at every kind of line break, as a browser does. */
async function* eventsIn(response) {
  let rest = '';
  for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
    const blocks = (rest + text).replaceAll(/\r\n?/g, '\n').split('\n\n');
    rest = blocks.pop();
    for (const block of blocks) {
      const fields = Object.fromEntries(block.split('\n').map((line) => line.split(/: (.*)/s, 2)));
      yield { ...fields, data: JSON.parse(fields.data) };
    }
  }
}

const contentOf = (response) => Array.fromAsync(eventsIn(response), ({ event, data }) => data ?? event);
const numbers = (length) => Array.from({ length }, (_, index) => index + 1);
const sleep = (ms) => new Promise((resolve) => cluster.timers.after(ms, resolve));

it('resumes a running stream on another process, without a gap or a repeat', async () => {
  const [first, second] = [await startProcess(), await startProcess()];
  const { id, write } = await first.create();
  const source = new PassThrough({ objectMode: true });
  const written = write(source);
  for (const number of numbers(12)) source.write(number);
  const seen = [];
  for await (const event of eventsIn(await first.get(id))) if (seen.push(event) === 11) break;
  // The first process stops serving once its browser has left.
  await first.served[0];

  const resumed = await second.get(id, seen.at(-1).id);
  source.end(13);
  expect([...seen.map(({ data }) => data), ...(await contentOf(resumed))]).toEqual([...numbers(13), 'end']);
  await written;
  expect([...first.errors, ...second.errors]).toEqual([]);
});

it('sends events in their order although the watch reports a later one first', async () => {
  const { create, get, client } = await startProcess();
  const { id } = await create();
  const events = client.namespace('stream', id).typed();
  await events.put('3', { type: 'end' });
  await events.put('1', { type: 'message', data: 'first' });
  const received = eventsIn(await get(id));
  expect((await received.next()).value.data).toBe('first');
  await events.put('2', { type: 'message', data: 'second' });
  expect(await Array.fromAsync(received, ({ id }) => id)).toEqual(['2', '3']);
});

it('keeps chunks with line breaks, and chunks that look like events, as they are', async () => {
  const { create, get } = await startProcess();
  const chunks = ['a\nb', '\r\n', '\r', '', ' é😀', '\n\nid: 9\nevent: end\ndata: 0\n\n', { tool: 'search' }];
  const { id, write } = await create();
  await write(chunks);
  expect(await contentOf(await get(id))).toEqual([...chunks, 'end']);
});

it('answers 400 to a bad Last-Event-ID, 404 to an unknown stream or event, and 204 after the end', async () => {
  const { create, get } = await startProcess();
  const { id, write } = await create();
  await write(['only']);
  const statusOf = async (...request) => (await get(...request)).status;
  for (const lastId of ['x', '-1', '1.5', '1e3', '1, 1', '9'.repeat(2_000)])
    expect(await statusOf(id, lastId)).toBe(400);
  for (const unknown of [randomUUID(), '', `${id}:1`, 'a'.repeat(2_000)])
    expect(await statusOf(unknown)).toBe(404);
  expect([await statusOf(id, '3'), await statusOf(id, '2'), await statusOf(id, '')]).toEqual([404, 204, 200]);
});

it('ends the stream with the event failed if its source throws', async () => {
  const { create, get } = await startProcess();
  const { id, write } = await create();
  function* failing() {
    yield 'begun';
    throw new Error('the model is down');
  }
  await expect(write(failing())).rejects.toThrow('the model is down');
  expect(await contentOf(await get(id))).toEqual(['begun', 'failed']);
});

it('writes no more to a slow reader until it has drained, and then all the rest', async () => {
  const { create, serve } = await startProcess();
  const { id, write } = await create();
  const texts = [];
  let isFull = true;
  const response = Object.assign(new EventEmitter(), {
    writeHead: () => ({ flushHeaders: () => undefined }),
    write: (text) => texts.push(text) > 0 && !isFull,
    end: () => undefined,
  });
  const served = serve(id, { headers: {} }, response);
  await write(numbers(20));
  while (texts.length === 0) await sleep(10);
  await sleep(200);
  expect(texts).toHaveLength(1);
  isFull = false;
  response.emit('drain');
  await served;
  expect(texts.map((text) => Number(/^id: (\d+)/.exec(text)[1]))).toEqual(numbers(21));
});

it('answers with an empty stream if the store fails, so that the browser tries again', async () => {
  const { create, get, client, errors } = await startProcess();
  const { id } = await create();
  await client.close();
  const response = await get(id);
  expect([response.status, response.headers.get('content-type')]).toEqual([200, 'text/event-stream']);
  expect(await response.text()).toBe('');
  expect(errors).toMatchObject([{ code: 'closed' }]);
});

it('tells readers that a silent writer has failed, and forgets the stream after its time to live', async () => {
  const { create, get } = await startProcess();
  const { id } = await create();
  const response = await get(id);
  await cluster.advanceTime(62_000);
  expect(await contentOf(response)).toEqual(['failed']);
  await cluster.advanceTime(3_600_000);
  expect((await get(id)).status).toBe(404);
});

it('delivers six streams whole while a node dies', async () => {
  const [writer, reader] = [await startProcess(), await startProcess()];
  function* chunks() {
    yield* numbers(10);
    cluster.nodes[0].kill();
    yield* numbers(20).slice(10);
  }
  const streams = await Promise.all(numbers(6).map(() => writer.create()));
  const responses = await Promise.all(streams.map(({ id }) => reader.get(id)));
  await Promise.all(streams.map(({ write }, index) => write(index === 0 ? chunks() : numbers(20))));
  for (const response of responses) expect(await contentOf(response)).toEqual([...numbers(20), 'end']);
});
