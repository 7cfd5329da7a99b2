import type { Http2Session } from 'node:http2';
import type { Socket } from 'node:net';
import nodeTimers from 'node:timers';

import type { Timers } from './ports.js';

/** The real function is captured here, so that fake timers which a test installs later do not stop connections. */
const { setImmediate } = nodeTimers;

/** While this much arrives within each time-out, the pong is only waiting behind large messages. */
const busyBytes = 64 * 1024;

export interface KeepAliveLimits {
  /** The peer is pinged every `keepAliveMs`, and must answer within `keepAliveTimeoutMs`. */
  readonly keepAliveMs: number;
  readonly keepAliveTimeoutMs: number;
  /**
   * Pings only if something was sent since the last ping. This suits a process with many rarely used connections. Default false.
   */
  readonly restsWhileUnused?: boolean;
}

interface KeepAliveOptions {
  readonly limits: KeepAliveLimits;
  readonly ping: (onPong: () => void) => void;
  readonly destroy: () => void;
  /** With `restsWhileUnused` the peer is pinged only after `wasUsed` has been set. Each ping clears it. */
  readonly use?: { wasUsed: boolean } | undefined;
}

/**
 * Pings the peer regularly, and destroys the connection if it does not answer. A peer that hangs, or a network that drops
 * everything, would never close it.
 */
export function keepAlive(
  socket: Socket,
  { limits, ping, destroy, use }: KeepAliveOptions,
  timers: Timers,
): void {
  let cancel = (): void => undefined;
  const ask = (): void => {
    if (use !== undefined) use.wasUsed = false;
    awaitPong();
    ping(wait);
  };
  const awaitPong = (): void => {
    const { bytesRead } = socket;
    cancel = timers.after(limits.keepAliveTimeoutMs, () =>
      socket.bytesRead - bytesRead >= busyBytes ? awaitPong() : destroy(),
    );
  };
  const rests = (): boolean => limits.restsWhileUnused === true && use?.wasUsed === false;
  const wait = (): void => {
    cancel();
    if (!socket.destroyed) cancel = timers.after(limits.keepAliveMs, () => (rests() ? wait() : ask()));
  };
  socket.once('close', () => cancel());
  wait();
}

export function keepSessionAlive(
  session: Http2Session,
  { socket, ...options }: { readonly socket: Socket } & Pick<KeepAliveOptions, 'limits' | 'use'>,
  timers: Timers,
): void {
  const ping = (onPong: () => void): void => {
    if (session.destroyed) return;
    const onAnswer = (error: Error | null): void => {
      if (error === null) onPong();
    };
    // Node sends no ping after a GOAWAY, although streams may still wait for answers. The peer acknowledges settings too.
    if (session.closed) session.settings({}, onAnswer);
    else session.ping(onAnswer);
  };
  keepAlive(socket, { ...options, ping, destroy: () => destroySession(session, socket) }, timers);
}

/**
 * Destroys a session in the next turn. Node has been seen to abort the process if a session is destroyed in the turn in which a stream with
 * unsent messages was reset, and its peer resets that stream, too.
 *
 * The socket is destroyed as well. Node would first wait for its last write, which never ends if the peer is silent, or has reset a
 * TLS connection during the write.
 */
export function destroySession(session: Http2Session, socket: Socket): void {
  setImmediate(() => {
    session.destroy();
    setImmediate(() => socket.destroy());
  });
}
