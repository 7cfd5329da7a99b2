/**
 * Keeps a caller's place in the accept queue of a busy node, which takes one connection in each turn of its event loop. If callers gave up
 * their places and queued again, a long queue would hold only abandoned connections. Newer attempts are made meanwhile, because the
 * oldest may lead to a proxy that will never answer, or to a machine from which the host name has moved.
 */
import type { ClientHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';

import type { Timers } from './ports.js';

export class OldestAttempt {
  readonly #waitMs: number | undefined;
  readonly #timers: Timers;
  #kept: { readonly session: ClientHttp2Session; readonly socket: Socket } | undefined;
  #cancelTimer = (): void => undefined;

  /** @param waitMs Without it no attempt is kept. */
  constructor(waitMs: number | undefined, timers: Timers) {
    this.#waitMs = waitMs;
    this.#timers = timers;
  }

  /** Keeps an attempt whose time is up, if TCP has connected and no older one waits. Returns whether it did. */
  keep(session: ClientHttp2Session, socket: Socket): boolean {
    if (this.#waitMs === undefined || this.#kept !== undefined || socket.connecting) return false;
    this.#kept = { session, socket };
    // Nobody waits for this attempt, so it must not keep the process alive.
    socket.unref();
    this.#cancelTimer = this.#timers.after(this.#waitMs, () => this.giveUp());
    session.once('close', () => this.take(session));
    return true;
  }

  /** Returns whether this is the attempt that was kept, which the caller then owns again. */
  take(session: ClientHttp2Session): boolean {
    if (this.#kept?.session !== session) return false;
    this.#kept = undefined;
    this.#cancelTimer();
    return true;
  }

  giveUp(): void {
    const kept = this.#kept;
    if (kept !== undefined && this.take(kept.session)) kept.socket.destroy();
  }
}
