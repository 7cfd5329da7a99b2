import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';

import type { DelayTimers } from '@kv/arguments';
import { checkedServerTls, KvError } from '@kv/client';

import { handshakeMs, lingerMs } from '../limits.js';
import type { ListenTls, ResolvedOptions } from '../options.js';
import type { Listener, ResolvedPorts } from '../ports.js';

/**
 * Sockets may be half-open, because a client may close its side after its last command and still wait for the replies. Keep-alive detects
 * clients that have vanished. The high-water mark limits how much a paused socket still reads.
 */
const socketOptions = {
  highWaterMark: 16 * 1024,
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 60_000,
};

const tlsFlags = { cert: '--listen-tls-cert', key: '--listen-tls-key', ca: '--listen-tls-ca' };

/** This many clients above the connection limit get an error reply at a time. Further ones are disconnected without a reply. */
const refusedMax = 64;

/** @throws KvError `invalid-argument` for a bad certificate or key; `unavailable` if it cannot listen on the address */
export async function listen(
  { host, port, connectionsMax, listenTls }: ResolvedOptions,
  { timers, warn }: Pick<ResolvedPorts, 'timers' | 'warn'>,
  onConnection: (socket: Socket) => void,
): Promise<Listener> {
  const sockets = new Set<Socket>();
  const onSocket = (socket: Socket): void => {
    // A TLS handshake can end after the port has closed.
    if (!server.listening) socket.destroy();
    else if (sockets.size <= connectionsMax) onConnection(socket);
    else refuse(socket, timers);
  };
  const tls = listenTls && tlsServerOf(listenTls, onSocket, warn);
  const server = tls?.server ?? createServer(socketOptions, onSocket);
  server.maxConnections = connectionsMax + refusedMax;
  server.prependListener('connection', (socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined); // `close` follows.
    socket.once('close', () => sockets.delete(socket));
  });
  await listenOn(server, { host, port });
  const bound = server.address() as AddressInfo;
  return {
    port: bound.port,
    sockets,
    certificateExpiresAtMs: tls?.expiresAtMs,
    close: () => void server.close(),
    reopen: () => once(server.listen({ host: bound.address, port: bound.port }), 'listening'),
  };
}

/** Resolves with the port that the server has got. @throws KvError `unavailable` */
export async function listenOn(
  server: Server,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<number> {
  try {
    await once(server.listen({ host, port }), 'listening');
  } catch (cause) {
    const { code = 'unknown' } = cause as NodeJS.ErrnoException;
    const why = code === 'EADDRINUSE' ? 'is in use by another process' : `cannot be listened on (${code})`;
    throw new KvError('unavailable', `port ${port} of ${host} ${why}`, { cause });
  }
  // Accepting a connection can fail, for example with too many open files. The error is ignored, and the client has to connect again.
  server.on('error', () => undefined);
  return (server.address() as AddressInfo).port;
}

/** Creates a server that reads its certificate again before each handshake, as `@kv/client` does. */
function tlsServerOf(
  read: () => ListenTls,
  onSocket: (socket: Socket) => void,
  warn: ResolvedPorts['warn'],
): { readonly server: Server; readonly expiresAtMs: () => number } {
  let used = { ...read() };
  const requestCert = used.ca !== undefined;
  const options = { ...socketOptions, ...checkedServerTls(used, tlsFlags), requestCert };
  const server = createTlsServer({ ...options, handshakeTimeout: handshakeMs }, onSocket);
  server.on('tlsClientError', (_, socket) => socket.destroy());
  const renew = (): void => {
    try {
      const next = { ...read() };
      if (isDeepStrictEqual(next, used)) return;
      // Without its authority, a server that asks for certificates would trust the public authorities, which sign for anybody.
      if (requestCert !== (next.ca !== undefined)) throw new Error('adding or removing `ca` needs a restart');
      server.setSecureContext(checkedServerTls(next, tlsFlags));
      used = next;
    } catch (error) {
      warn?.(
        `a changed TLS file cannot be used, so the previous one still applies: ${(error as Error).message}`,
      );
    }
  };
  const expiresAtMs = (): number => {
    renew();
    return Date.parse(new X509Certificate(used.cert).validTo);
  };
  return { server: server.prependListener('connection', renew), expiresAtMs };
}

function refuse(socket: Socket, timers: DelayTimers): void {
  socket.on('error', () => undefined).resume();
  socket.end('-ERR max number of clients reached\r\n');
  const cancel = timers.after(lingerMs, () => socket.destroy());
  socket.once('close', cancel);
}
