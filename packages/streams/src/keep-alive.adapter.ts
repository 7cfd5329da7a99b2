import type { Timers } from './ports.js';

/** The real function is captured here, so that fake timers which a test installs later do not stop connections. */
const { setImmediate } = globalThis;

export interface KeepAliveLimits {
  /** The peer is pinged every `keepAliveMs`, and must answer within `keepAliveTimeoutMs`. */
  readonly keepAliveMs: number;
  readonly keepAliveTimeoutMs: number;
}

/** An HTTP/2 session or a socket. */
interface Destroyable {
  readonly destroyed: boolean;
  destroy(): void;
  once(event: 'close', listener: () => void): unknown;
}

interface KeepAliveOptions {
  readonly limits: KeepAliveLimits;
  readonly ping: (onAnswer: (error: Error | null) => void) => void;
  /** If this is given, the peer is pinged only after `wasUsed` has been set. Each ping clears it. */
  readonly use?: { wasUsed: boolean } | undefined;
}

/**
 * Pings the peer regularly, and destroys the connection if it does not answer. A peer that hangs, or a network that drops
 * everything, would never close it.
 */
export function keepAlive(
  connection: Destroyable,
  { limits, ping, use }: KeepAliveOptions,
  timers: Timers,
): void {
  let cancel = (): void => undefined;
  const ask = (): void => {
    if (connection.destroyed) return;
    if (use !== undefined) use.wasUsed = false;
    cancel = timers.after(limits.keepAliveTimeoutMs, () => destroyNext(connection));
    ping((error) => {
      cancel();
      if (error === null) wait();
    });
  };
  const wait = (): void => {
    cancel = timers.after(limits.keepAliveMs, () => (use?.wasUsed === false ? wait() : ask()));
  };
  connection.once('close', () => cancel());
  wait();
}

/**
 * Destroys a connection in the next turn. Node 20 aborts the process if an HTTP/2 session is destroyed in the turn in which a
 * stream with unsent messages was reset, and its peer resets that stream, too.
 */
export function destroyNext(connection: Destroyable): void {
  setImmediate(() => connection.destroy());
}
