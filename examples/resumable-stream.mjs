/**
 * Server-sent events that a browser can resume on any process: `npm start`, and in another terminal
 * `node examples/resumable-stream.mjs`. The browser reconnects by itself, and sends `Last-Event-ID`:
 *
 *     const source = new EventSource(`/streams/${id}`);
 *     source.onmessage = ({ data }) => output.append(JSON.parse(data));
 *     for (const type of ['end', 'failed']) source.addEventListener(type, () => source.close());
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';

import { KvClient, versionDate } from '@kv/client';

const headers = { 'content-type': 'text/event-stream', 'cache-control': 'no-store' };

const isLast = ({ type }) => type === 'end' || type === 'failed';

/**
 * Event N of a stream is the key `stream:ID:N`, which lasts for `ttlMs`. Event 0 only shows that the stream exists.
 * If a writer is silent for `silenceMsMax`, it counts as dead, and its readers get the event `failed`.
 */
export function createStreams(
  store,
  { ttlMs = 3_600_000, silenceMsMax = 60_000, onError = console.error } = {},
) {
  const eventsOf = (id) => store.namespace('stream', id).typed();

  /** Returns the id of a new stream, and its only writer. Call `write` once, with an iterable or async iterable of JSON values. */
  async function create() {
    const id = randomUUID();
    const events = eventsOf(id);
    let count = 0;
    // Only one process writes, so plain puts suffice. Each is awaited, so that the numbers have no gaps.
    const append = (event) => events.put(String(count++), event, { ttlMs });
    await append({ type: 'start' });
    async function write(chunks) {
      for await (const event of withEnding(chunks)) await append(event);
    }
    return { id, write };
  }

  /** Answers the request of an `EventSource`, and never rejects. Check first that the user may read this stream. */
  async function serve(id, request, response) {
    const lastId = request.headers['last-event-id'] || '0';
    if (!/^\d{1,15}$/.test(lastId)) return void response.writeHead(400).end('Last-Event-ID is no number');
    if (!/^[\da-f-]{36}$/.test(id)) return void response.writeHead(404).end('there is no such stream');
    if (response.closed) return;
    const closed = new AbortController();
    response.once('close', () => closed.abort());
    const { signal } = closed;
    try {
      const events = eventsOf(id);
      const number = Number(lastId);
      const last = await events.getEntry(String(number), { signal });
      if (last === undefined) return void response.writeHead(404).end('the event is unknown, or has expired');
      // This status tells a browser not to reconnect.
      if (isLast(last.value)) return void response.writeHead(204).end();
      response.writeHead(200, headers).flushHeaders();
      for await (const text of follow(events, { ...last, number }, signal))
        if (!response.write(text)) await once(response, 'drain', { signal });
    } catch (error) {
      if (!signal.aborted) onError(error);
      // A browser gives up after a status such as 503, but reconnects after an empty stream.
      if (!response.headersSent) response.writeHead(200, headers);
    }
    response.end();
  }

  /** Yields the text of each event after `last`. A watch reports keys in any order, so early events wait for their turn. */
  async function* follow(events, last, signal) {
    const early = new Map();
    for await (const change of events.watch({ prefix: '', signal })) {
      if (change.type === 'synced' && change.atMs - versionDate(last.version) > silenceMsMax)
        return yield 'event: failed\ndata: null\n\n';
      const number = Number(change.key);
      if (change.type === 'put' && number > last.number) early.set(number, { ...change, number });
      while (early.has(last.number + 1)) {
        last = early.get(last.number + 1);
        early.delete(last.number);
        const { type, data = null } = last.value;
        // JSON has no line breaks, so no chunk can end its event or begin another.
        yield `id: ${last.number}\nevent: ${type}\ndata: ${JSON.stringify(data)}\n\n`;
        if (isLast(last.value)) return;
      }
    }
  }

  return { create, serve };
}

async function* withEnding(chunks) {
  try {
    for await (const data of chunks) yield { type: 'message', data };
  } catch (error) {
    yield { type: 'failed' };
    throw error;
  }
  yield { type: 'end' };
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051');
  const streams = createStreams(client);
  const server = createServer((request, response) => {
    void streams.serve(request.url.slice('/streams/'.length), request, response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const { id, write } = await streams.create();
  await write(['Once ', 'upon ', 'a ', 'time']);
  // This stands for a browser that has lost its connection after the second event.
  const url = `http://127.0.0.1:${server.address().port}/streams/${id}`;
  const response = await fetch(url, { headers: { 'last-event-id': '2' } });
  console.log(await response.text());
  server.close();
  await client.close();
}
