import {
  constants,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Server } from 'node:net';
import { performance } from 'node:perf_hooks';

import { type Accepted, Acceptor, type ServerTls } from './acceptor.adapter.js';
import type { ConnectionTable, ConnectionTableLimits } from './connection-table.js';
import type { ConnectionLimits } from './connection.adapter.js';
import { FairTurns, type NextTurn } from './fair-turns.js';
import { FrameOffers } from './frame-offers.adapter.js';
import { keepSessionAlive } from './keep-alive.adapter.js';
import type { Timers } from './ports.js';
import { countsResetsHeader, ResetBudget } from './reset-budget.js';
import { StreamedCall, type StreamedCallOptions, trailersOf } from './served-call.adapter.js';
import type { CallHandler, ServedMethod } from './served-method.js';
import { unimplementedStatus } from './status.js';

export interface ServerOptions extends Pick<StreamedCallOptions, 'failureOf'> {
  /** The methods by their paths, such as `/package.Service/Method`. */
  readonly methods: ReadonlyMap<string, ServedMethod>;
  readonly tls?: ServerTls | undefined;
  readonly limits: ConnectionTableLimits &
    Pick<ConnectionLimits, 'windowBytes' | 'keepAliveMs' | 'keepAliveTimeoutMs' | 'tcpFrames'> & {
      /** The most calls in flight on one connection. */
      readonly callsMax: number;
      /** Once this many calls of a connection were cancelled, or still may be, its client is told to open another. */
      readonly resetsMax: number;
      /** The most work for all clients in one turn of the event loop, counted in operations of a session. */
      readonly costPerTurnMax: number;
    };
}

/** The connections of a gRPC server, which may listen on several addresses. */
export class ServerConnections {
  readonly #options: ServerOptions;
  readonly #timers: Timers;
  readonly #acceptor: Acceptor;
  readonly #turns: FairTurns;
  readonly #offers = new FrameOffers();
  /** This server does not listen. It is handed the connections that the acceptor has accepted. */
  readonly #http2: Http2Server;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #calls = new Set<CallHandler>();
  readonly #resetBudgets = new WeakMap<object, ResetBudget>();
  #isDraining = false;

  constructor(options: ServerOptions, { timers }: { readonly timers: Timers & NextTurn }) {
    this.#options = options;
    this.#timers = timers;
    const { limits, tls } = options;
    this.#turns = new FairTurns({ costMax: limits.costPerTurnMax }, { timers });
    this.#http2 = createServer({
      maxSessionMemory: Number.MAX_SAFE_INTEGER, // The connection table limits the memory of all sessions together.
      settings: { maxConcurrentStreams: limits.callsMax, initialWindowSize: limits.windowBytes },
    });
    const onAccepted = (connection: Accepted): void =>
      this.#offers.sort(connection, () => this.#accepted(connection));
    this.#acceptor = new Acceptor({ protocol: 'h2', limits, tls }, { timers, onAccepted });
  }

  get table(): ConnectionTable {
    return this.#acceptor.table;
  }

  /** The number of open frame sockets. The table does not count them, since each is a part of another connection. */
  get frameSockets(): number {
    return this.#offers.sockets;
  }

  createServer(): Server {
    return this.#acceptor.createServer();
  }

  /**
   * Gives calls up to `drainMs` to finish, then ends all connections. A graceful close alone would wait for ever on open streams,
   * such as a health watch.
   */
  async close(drainMs: number): Promise<void> {
    this.#isDraining = true;
    if (drainMs > 0) {
      let cancel = (): void => undefined;
      const timeIsUp = new Promise<void>((resolve) => {
        cancel = this.#timers.after(drainMs, resolve);
      });
      // Send the GOAWAY first, so that clients do not reopen the drained calls on the same connection.
      const closed = [...this.#sessions].map(
        (session) => new Promise<void>((resolve) => session.once('close', resolve).close()),
      );
      for (const call of this.#calls) void call.drain?.();
      await Promise.race([Promise.all(closed), timeIsUp]);
      cancel();
    }
    for (const session of this.#sessions) session.destroy();
    this.#acceptor.close();
  }

  #accepted(connection: Accepted): void {
    const onSession = (session: ServerHttp2Session): void => this.#connected(session, connection);
    // The session is made within `emit`, or never if TLS has not agreed on HTTP/2.
    this.#http2.on('session', onSession).emit('connection', connection.socket);
    this.#http2.off('session', onSession);
  }

  #connected(session: ServerHttp2Session, connection: Accepted): void {
    session.once('remoteSettings', () => connection.entry.established());
    session.on('stream', (stream, headers) => this.#called(stream, headers, connection));
    this.#sessions.add(session);
    this.#resetBudgets.set(session, new ResetBudget());
    session.once('close', () => this.#sessions.delete(session));
    const { limits } = this.#options;
    session.setLocalWindowSize(limits.windowBytes);
    keepSessionAlive(session, { limits, socket: connection.socket }, this.#timers);
  }

  #called(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, connection: Accepted): void {
    stream.on('error', () => undefined); // `close` follows.
    this.#countResets(stream, headers);
    // A call that was cancelled within the connection's first bytes is over already, and answering it would throw.
    if (stream.closed || stream.destroyed) return;
    const path = headers[':path'] ?? '';
    const { methods, failureOf, limits } = this.#options;
    const method = methods.get(path);
    const isGrpc = headers['content-type']?.startsWith('application/grpc') === true;
    if (!isGrpc || method === undefined) {
      const unimplemented = trailersOf({
        status: unimplementedStatus,
        details: `there is no method ${path}`,
      });
      const type = { 'content-type': 'application/grpc' };
      stream.respond(isGrpc ? { ...type, ...unimplemented } : { ':status': 415 }, { endStream: true });
      return;
    }
    const { windowBytes } = limits;
    const offers = limits.tcpFrames === false ? undefined : this.#offers;
    const options = { method, headers, failureOf, connection, windowBytes, turns: this.#turns, offers };
    const { handler } = new StreamedCall(stream, options);
    this.#calls.add(handler);
    stream.once('close', () => this.#calls.delete(handler));
    if (this.#isDraining) void handler.drain?.();
  }

  /**
   * Sends a GOAWAY before nghttp2 would end the connection for its resets. Open calls are still answered, and new ones use
   * another connection.
   */
  #countResets(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const { session } = stream;
    const budget = session && this.#resetBudgets.get(session);
    if (session === undefined || budget === undefined) return;
    if (budget.callBegan(performance.now()) >= this.#options.limits.resetsMax) {
      // nghttp2 stops counting after a GOAWAY.
      this.#resetBudgets.delete(session);
      session.goaway(constants.NGHTTP2_NO_ERROR, lastOfAll);
    }
    const countsItself = headers[countsResetsHeader] !== undefined;
    stream.once('close', () => {
      const mayBeReset = !countsItself || stream.rstCode !== constants.NGHTTP2_NO_ERROR;
      budget.callEnded(performance.now(), { mayBeReset });
    });
  }
}

/** The highest possible stream id. A GOAWAY that names it refuses no stream that is already on its way. */
const lastOfAll = 2 ** 31 - 1;
