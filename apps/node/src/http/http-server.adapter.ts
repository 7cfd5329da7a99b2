import { readdir, readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { extname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import { consoleDirectory } from '@kv/console';
import { KvError } from '@kv/errors';
import { type Accepted, Acceptor, type Endpoint } from '@kv/streams';

import { httpPipelinedMax, httpRequestMs, httpBodyBytesMax } from '../limits.js';
import { monitorProcess } from '../monitoring/process-monitor.adapter.js';
import type { NodePorts } from '../ports.js';
import { listenOnEveryAddress } from '../server/listen.adapter.js';
import type { HttpPorts, HttpServerOptions, StaticFile } from './http.js';

type Ports = Pick<NodePorts, 'timers' | 'logger'>;

export function systemHttp(ports: Ports): HttpPorts {
  return {
    listen: (endpoint, options) => listen(endpoint, options, ports),
    files: consoleFiles,
    monitorProcess,
  };
}

async function listen(endpoint: Endpoint, { tls, limits, answer }: HttpServerOptions, ports: Ports) {
  const connections = new WeakMap<Socket, Accepted & { unanswered: number }>();
  const http = createServer((request, response) => {
    const connection = connections.get(request.socket)!;
    connection.unanswered += 1;
    response.once('close', () => (connection.unanswered -= 1));
    if (connection.unanswered > httpPipelinedMax) request.socket.destroy();
    else void serve(request, response, { ...connection, answer, timers: ports.timers });
  });
  http.keepAliveTimeout = 0; // The acceptor closes idle connections.
  const onAccepted = (connection: Accepted): void => {
    connections.set(connection.socket, { ...connection, unanswered: 0 });
    http.emit('connection', connection.socket);
  };
  const acceptor = new Acceptor({ protocol: 'http/1.1', tls, limits }, { ...ports, onAccepted });
  const { servers, port } = await listenOnEveryAddress(() => acceptor.createServer(), endpoint, {
    ...ports,
    flagPrefix: '--http-',
  });
  const close = (): void => {
    for (const server of servers) server.close();
    acceptor.close();
  };
  return { port, close };
}

async function serve(
  request: IncomingMessage,
  response: ServerResponse,
  {
    socket,
    remote,
    entry,
    answer,
    timers,
  }: Accepted & Pick<HttpServerOptions, 'answer'> & Pick<Ports, 'timers'>,
): Promise<void> {
  const gone = new AbortController();
  const startDeadline = () => timers.after(httpRequestMs, () => socket.destroy());
  let cancelDeadline = startDeadline();
  const end = (): void => {
    socket.off('close', end);
    if (gone.signal.aborted) return;
    cancelDeadline();
    gone.abort();
    entry.callEnded();
  };
  entry.callBegan();
  response.once('close', end);
  // A response that waits behind another one is not told when the connection closes.
  socket.once('close', end);
  const { status, headers, body } = await answer({
    method: request.method ?? '',
    path: (request.url ?? '').replace(/\?.*/, ''),
    remote,
    signal: gone.signal,
    header: (name) => request.headers[name]?.toString(),
    body: () => bodyOf(request, entry),
  });
  if (typeof body === 'string' || body instanceof Uint8Array) {
    response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) }).end(body);
    return;
  }
  response.writeHead(status, headers);
  for await (const part of body) {
    await write(response, part, gone.signal);
    if (gone.signal.aborted) return;
    cancelDeadline();
    cancelDeadline = startDeadline();
  }
  response.end();
}

/** Resolves when the part has been sent or the reader is gone, so that nothing piles up for a slow reader. */
function write(response: ServerResponse, part: string, gone: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      gone.removeEventListener('abort', done);
      resolve();
    };
    gone.addEventListener('abort', done);
    if (gone.aborted) done();
    else response.write(part, done);
  });
}

async function bodyOf(request: IncomingMessage, entry: Accepted['entry']): Promise<Buffer> {
  const bytes = Number(request.headers['content-length']);
  if (!(bytes <= httpBodyBytesMax)) {
    throw new KvError(
      'invalid-argument',
      `expected a request with a length of at most ${httpBodyBytesMax} bytes`,
    );
  }
  entry.hold(bytes);
  try {
    const body = Buffer.alloc(bytes);
    let filled = 0;
    for await (const chunk of request) filled += (chunk as Buffer).copy(body, filled);
    return body;
  } catch (cause) {
    throw new KvError('invalid-argument', 'the request was cut short', { cause });
  } finally {
    entry.hold(-bytes);
  }
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** Reads the console's files once, so that the path of a request never reaches the file system. */
async function consoleFiles(): Promise<ReadonlyMap<string, StaticFile>> {
  const files = new Map<string, StaticFile>();
  for (const name of await readdir(consoleDirectory)) {
    const type = types[extname(name)];
    if (type === undefined) continue;
    const plain = await readFile(join(consoleDirectory, name));
    files.set(name === 'index.html' ? '/' : `/${name}`, {
      type,
      plain,
      gzipped: await promisify(gzip)(plain),
    });
  }
  return files;
}
