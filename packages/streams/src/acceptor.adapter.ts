/** Accepts connections in plain text, with TLS, or both on one port, and hands them to the HTTP server. */
import { constants } from 'node:crypto';
import { createServer, type Server, type Socket } from 'node:net';
import nodeTimers from 'node:timers';
import { Server as TlsServer, type TlsOptions, type TLSSocket } from 'node:tls';

import { hasPurpose, unitsOf } from './certificate-chain.adapter.js';
import { type ConnectionEntry, ConnectionTable, type ConnectionTableLimits } from './connection-table.js';
import type { Timers } from './ports.js';
import type { RemoteEnd } from './served-method.js';
import type { TlsMaterial } from './tls-material.adapter.js';

/** The real function is captured here, so that fake timers which a test installs later do not stop connections. */
const { setImmediate } = nodeTimers;

export interface ServerTls {
  /** Called for each new connection. Established connections are not affected when the material changes. */
  readonly material: () => TlsMaterial;
  /** Whether callers are asked for a certificate. The service decides what callers without one may do. */
  readonly asksForCertificate: boolean;
  readonly acceptsPlainText: boolean;
}

export interface AcceptorOptions {
  readonly protocol: 'h2' | 'http/1.1';
  readonly tls?: ServerTls | undefined;
  readonly limits: ConnectionTableLimits;
}

export interface Accepted {
  readonly socket: Socket;
  readonly remote: RemoteEnd;
  readonly entry: ConnectionEntry;
}

/** The first byte of a TLS handshake. No HTTP request begins with it. */
const handshakeRecord = 0x16;

export class Acceptor {
  readonly table: ConnectionTable;
  readonly #options: AcceptorOptions;
  readonly #onAccepted: (accepted: Accepted) => void;
  /** The open connections by their addresses, which are the only public link between a TLS socket and the socket under it. */
  readonly #open = new Map<string, { socket: Socket; readonly entry: ConnectionEntry }>();
  readonly #tlsServers = new WeakMap<TlsMaterial, Server>();

  constructor(
    options: AcceptorOptions,
    ports: { readonly timers: Timers; readonly onAccepted: (accepted: Accepted) => void },
  ) {
    this.table = new ConnectionTable(options.limits, ports);
    this.#options = options;
    this.#onAccepted = ports.onAccepted;
  }

  createServer(): Server {
    return createServer({ noDelay: true }, (socket) => this.#connected(socket));
  }

  /** Ends every connection. */
  close(): void {
    for (const { socket, entry } of this.#open.values()) {
      entry.closed();
      setImmediate(() => socket.destroy());
    }
  }

  #connected(socket: Socket): void {
    const addresses = addressesOf(socket);
    // The socket is destroyed in the next turn, because the dropped connection may be the one that is being read.
    const entry = this.table.add(() => setImmediate(() => connection.socket.destroy()));
    const connection = { socket, entry };
    this.#open.set(addresses, connection);
    socket.on('error', () => undefined); // `close` follows.
    socket.once('close', () => {
      entry.closed();
      if (this.#open.get(addresses) === connection) this.#open.delete(addresses);
    });
    const { tls } = this.#options;
    if (tls === undefined) this.#accept(socket, { isEncrypted: false });
    else if (tls.acceptsPlainText) this.#tellApart(socket, tls);
    else this.#tlsServer(tls).emit('connection', socket);
  }

  #tellApart(socket: Socket, tls: ServerTls): void {
    socket.once('readable', () => {
      const first = socket.read() as Buffer | null;
      if (first === null) return; // The connection has ended.
      socket.unshift(first);
      if (first[0] === handshakeRecord) this.#tlsServer(tls).emit('connection', socket);
      else this.#accept(socket, { isEncrypted: false });
    });
  }

  #tlsServer(tls: ServerTls): Server {
    const material = tls.material();
    const known = this.#tlsServers.get(material);
    if (known !== undefined) return known;
    const server = createTlsServer(material, {
      ALPNProtocols: [this.#options.protocol],
      requestCert: tls.asksForCertificate,
    });
    server.on('secureConnection', (socket) =>
      this.#accept(socket, { isEncrypted: true, ...certificateOf(socket) }),
    );
    this.#tlsServers.set(material, server);
    return server;
  }

  #accept(socket: Socket, facts: Omit<RemoteEnd, 'address'>): void {
    const connection = this.#open.get(addressesOf(socket));
    const address = socket.remoteAddress;
    if (connection?.entry.isOpen !== true || address === undefined) {
      socket.destroy();
      return;
    }
    connection.socket = socket;
    this.#onAccepted({ socket, entry: connection.entry, remote: { ...facts, address } });
  }
}

/**
 * Creates a TLS server that resumes no sessions. A resumed handshake checks no certificate at either end, so one that has expired
 * since would pass.
 */
export function createTlsServer(material: TlsMaterial, options: TlsOptions): TlsServer {
  const secureOptions = constants.SSL_OP_NO_TICKET;
  const server = new TlsServer({ ...material.options, ...options, secureOptions, rejectUnauthorized: false });
  // Before 20.20, 22.22 and 24.13, Node leaves the socket without an error listener here, and a reset would end the process.
  return server.on('secureConnection', (socket) => socket.on('error', () => socket.destroy()));
}

function certificateOf(socket: TLSSocket): Pick<RemoteEnd, 'certificate' | 'certificateProblem'> {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return {};
  if (!socket.authorized) return { certificateProblem: String(socket.authorizationError) };
  return { certificate: { units: unitsOf(certificate), isForServers: hasPurpose(certificate, 'server') } };
}

function addressesOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return [localAddress, remoteAddress, remotePort].join(' ');
}
