/**
 * The HTTP/2 connection to one endpoint: made when it is first wanted, and again after it was lost. Whoever wants it while
 * the endpoint cannot be reached is told so, and that nothing was sent.
 */
import { type ClientHttp2Session, connect, type Http2Session } from 'node:http2';

import { KvError } from '@kv/errors';

import { type Credentials, dial, dialFailure, speaksNoTls } from './dial.adapter.js';
import type { Endpoint } from './endpoint.js';
import type { Timers } from './ports.js';
import { refusesStrangers } from './refuses-strangers.adapter.js';

/** As they are now: fake timers that a test installs later must not stop connections. */
const { setImmediate } = globalThis;

export interface ConnectionLimits {
  /** Bytes that may be on their way here, of each stream and of all: less would stop a busy one once every round trip. */
  readonly windowBytes: number;
  /** Nobody waits for an attempt to connect longer than this, and it is given up after that. */
  readonly softTimeoutMs: number;
  readonly attemptMs: number;
  /** An endpoint is asked for a sign of life so often, and must give it within so long. */
  readonly keepAliveMs: number;
  readonly keepAliveTimeoutMs: number;
  /** It is asked only if something was sent since the last time: for an owner of many connections that are seldom used. Default false. */
  readonly restsWhileUnused?: boolean;
  /**
   * It tries by itself until the endpoint can be reached again, and meanwhile everybody is told at once that it cannot;
   * pauses double from the first to the last. Undefined: it tries when somebody wants it.
   */
  readonly redialPauses?: { readonly firstMs: number; readonly lastMs: number };
}

/** `unreachable`: the last attempt failed, or takes so long that nobody waits for it. */
type State = 'idle' | 'connecting' | 'open' | 'unreachable' | 'closed';

/** One of each kind at a time. */
type TimerKind = 'soft' | 'attempt' | 'redial' | 'steady' | 'probe';

interface Waiter {
  resolve(session: ClientHttp2Session): void;
  reject(error: KvError): void;
}

export class Connection {
  readonly #endpoint: Endpoint;
  readonly #limits: ConnectionLimits;
  readonly #timers: Timers;
  readonly #credentials: Credentials;
  #state: State = 'idle';
  #session: ClientHttp2Session | undefined;
  /** With those that are left, but whose last streams are not over yet. */
  readonly #sessions = new Set<ClientHttp2Session>();
  /** Sessions that fell back to plain text, and whose peer demands `headers` there. */
  readonly #demanding = new WeakSet<ClientHttp2Session>();
  readonly #waiters = new Set<Waiter>();
  readonly #cancels = new Map<TimerKind, () => void>();
  #failures = 0;
  /** Of the last attempt that failed. */
  #failure: { readonly reason: string; readonly cause?: unknown } | undefined;
  /** Streams of the current session that were given up. */
  #resets = 0;
  #keepsProcessAlive = true;
  /** Since the endpoint was last asked for a sign of life. */
  #wasUsed = false;

  constructor(
    endpoint: Endpoint,
    limits: ConnectionLimits,
    { timers, credentials = {} }: { readonly timers: Timers; readonly credentials?: Credentials | undefined },
  ) {
    this.#credentials = credentials;
    this.#endpoint = endpoint;
    this.#limits = limits;
    this.#timers = timers;
  }

  /** Undefined: there is none at the moment. */
  get open(): ClientHttp2Session | undefined {
    const session = this.#session;
    return this.#state === 'open' && session?.closed === false ? session : undefined;
  }

  /** @throws KvError, not applied */
  connected({ timeoutMs }: { readonly timeoutMs: number }): Promise<ClientHttp2Session> {
    const { open } = this;
    this.noteUse();
    if (open !== undefined) return Promise.resolve(open);
    if (this.#state === 'idle') this.#connect();
    if (this.#state !== 'connecting') return Promise.reject(this.#unreachable());
    return new Promise((resolve, reject) => {
      const cancel = this.#timers.after(timeoutMs, () => {
        this.#waiters.delete(waiter);
        reject(this.#unreachable());
      });
      const waiter: Waiter = {
        resolve: (session) => {
          cancel();
          resolve(session);
        },
        reject: (error) => {
          cancel();
          reject(error);
        },
      };
      this.#waiters.add(waiter);
    });
  }

  /**
   * For a peer that did not answer: without a sign of life now, what comes next gets a new connection, since its name may lead to
   * another machine meanwhile. Streams of the old one go on until they end.
   */
  probe(): void {
    const session = this.open;
    if (session === undefined || this.#cancels.has('probe')) return;
    this.#after('probe', this.#limits.softTimeoutMs, () => this.#renew());
    session.ping(() => {
      if (this.#session === session) this.#cancel('probe');
    });
  }

  /** What proves the caller. A secret that was meant for TLS leaves without it only for a peer that demands it. */
  headersFor(session: ClientHttp2Session): Readonly<Record<string, string>> | undefined {
    const { tls, headers } = this.#credentials;
    const maySend = tls === undefined || session.encrypted === true || this.#demanding.has(session);
    return maySend ? headers?.() : undefined;
  }

  /** A message is sent on a stream that is open already. */
  noteUse(): void {
    this.#wasUsed = true;
  }

  /** A stream was given up before its end. Peers count that, and end a connection with many such streams. */
  noteReset(session: ClientHttp2Session): void {
    if (session !== this.#session) return;
    this.#resets += 1;
    if (this.#resets >= resetsMax) this.#renew();
  }

  /** From now on it does not keep the process alive. */
  unref(): void {
    this.#keepsProcessAlive = false;
    for (const session of this.#sessions) session.unref();
  }

  /** Its streams end with it. */
  close(): void {
    this.#leave('closed');
    for (const session of this.#sessions) destroyNext(session);
  }

  #renew(): void {
    this.#session?.close();
    this.#leave('idle');
  }

  #connect(credentials = this.#credentials): void {
    const scheme = credentials.tls === undefined ? 'http' : 'https';
    const { softTimeoutMs, attemptMs, windowBytes } = this.#limits;
    const session = connect(`${scheme}://${textOf(withoutZone(this.#endpoint))}`, {
      settings: { enablePush: false, initialWindowSize: windowBytes },
      // In megabytes. What is under way is bounded where it is handed over.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
      createConnection: () => dial(this.#endpoint, credentials),
    });
    if (this.#state === 'idle') this.#state = 'connecting';
    this.#session = session;
    this.#resets = 0;
    if (!this.#keepsProcessAlive) session.unref();
    this.#sessions.add(session);
    let cause: Error | undefined;
    session.on('error', (error: Error) => {
      cause = error; // `close` follows.
    });
    session.on('close', () => {
      this.#sessions.delete(session);
      if (this.#session !== session) return;
      const hasFailed = this.#state !== 'open';
      this.#failure = hasFailed ? { reason: dialFailure(cause, credentials), cause } : undefined;
      if (hasFailed && credentials.mayFallBack === true && speaksNoTls(cause)) this.#connect({});
      else this.#lost(session);
    });
    session.on('goaway', () => this.#lost(session));
    // Only now somebody has answered: a system accepts connections for a process that hangs, too.
    session.once('remoteSettings', () => {
      if (credentials === this.#credentials) this.#opened(session);
      else void this.#fellBack(session);
    });
    this.#after('soft', softTimeoutMs, () => this.#leaveWaiting('unreachable'));
    this.#after('attempt', attemptMs, () => session.destroy(new Error('it did not answer in time')));
  }

  /** A peer that had the secret before it gets TLS refuses calls without it. Any other peer need not see it in plain text. */
  async #fellBack(session: ClientHttp2Session): Promise<void> {
    const { guardedPath } = this.#credentials;
    if (guardedPath !== undefined && (await refusesStrangers(session, guardedPath)))
      this.#demanding.add(session);
    if (!session.destroyed) this.#opened(session);
  }

  #opened(session: ClientHttp2Session): void {
    if (this.#session !== session) return;
    this.#clearTimers();
    this.#state = 'open';
    session.setLocalWindowSize(this.#limits.windowBytes);
    keepAlive(session, this.#limits, this.#timers, () => this.#takeUse());
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const waiter of waiters) waiter.resolve(session);
    const { redialPauses } = this.#limits;
    if (redialPauses === undefined) return;
    // One that is lost at once does not count: else a peer that drops every connection would be dialled without a pause.
    this.#after('steady', redialPauses.lastMs, () => {
      this.#failures = 0;
    });
  }

  #takeUse(): boolean {
    const wasUsed = this.#wasUsed;
    this.#wasUsed = false;
    return wasUsed || this.#limits.restsWhileUnused !== true;
  }

  #lost(session: ClientHttp2Session): void {
    if (this.#session !== session) return;
    const { redialPauses } = this.#limits;
    const isSteady = this.#state === 'open' && this.#failures === 0;
    const waitsToBeWanted = isSteady || redialPauses === undefined;
    this.#failures += 1;
    this.#leave(waitsToBeWanted ? 'idle' : 'unreachable');
    if (waitsToBeWanted) return;
    const { firstMs, lastMs } = redialPauses;
    const pauseMs = Math.min(firstMs * 2 ** Math.min(this.#failures - 1, 10), lastMs);
    this.#after('redial', pauseMs, () => this.#connect());
  }

  #leave(state: State): void {
    this.#clearTimers();
    this.#session = undefined;
    this.#leaveWaiting(state);
  }

  #leaveWaiting(state: State): void {
    this.#state = state;
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const waiter of waiters) waiter.reject(this.#unreachable());
  }

  #after(kind: TimerKind, delayMs: number, callback: () => void): void {
    this.#cancel(kind);
    this.#cancels.set(kind, this.#timers.after(delayMs, callback));
  }

  #cancel(kind: TimerKind): void {
    this.#cancels.get(kind)?.();
    this.#cancels.delete(kind);
  }

  #clearTimers(): void {
    for (const cancel of this.#cancels.values()) cancel();
    this.#cancels.clear();
  }

  #unreachable(): KvError {
    const facts = { outcome: 'not-applied', cause: this.#failure?.cause } as const;
    const address = textOf(this.#endpoint);
    if (this.#state === 'closed')
      return new KvError('closed', `the connection to ${address} is closed`, facts);
    const reason = this.#failure === undefined ? '' : `: ${this.#failure.reason}`;
    return new KvError('unavailable', `${address} cannot be reached${reason}`, facts);
  }
}

/** Half of what nghttp2, and so every node, allows at once. */
const resetsMax = 500;

/**
 * In the next turn. Node 20 aborts the process if a connection is destroyed in the turn in which a stream with unsent
 * messages was reset, and its peer resets that stream, too.
 */
function destroyNext(session: Http2Session): void {
  setImmediate(() => session.destroy());
}

/** A peer that hangs, or a network that drops everything, closes no connection. @param isNeeded asked before each ping */
export function keepAlive(
  session: Http2Session,
  { keepAliveMs, keepAliveTimeoutMs }: Pick<ConnectionLimits, 'keepAliveMs' | 'keepAliveTimeoutMs'>,
  timers: Timers,
  isNeeded = (): boolean => true,
): void {
  let cancel = (): void => undefined;
  const ask = (): void => {
    if (session.destroyed) return;
    cancel = timers.after(keepAliveTimeoutMs, () => destroyNext(session));
    session.ping((error) => {
      cancel();
      if (error === null) wait();
    });
  };
  const wait = (): void => {
    cancel = timers.after(keepAliveMs, () => (isNeeded() ? ask() : wait()));
  };
  session.once('close', () => cancel());
  wait();
}

/** The zone of an IPv6 address means something to this machine only, and no URL has one. */
function withoutZone({ host, port }: Endpoint): Endpoint {
  return { host: host.replace(/%.*$/, ''), port };
}

function textOf({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
