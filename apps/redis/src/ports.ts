import type { KvClient, SecurityOptions } from '@kv/client';

/** The part of the client that the gateway uses. */
export type Client = Pick<
  KvClient<'binary', 'binary'>,
  'getEntry' | 'put' | 'delete' | 'increment' | 'keys' | 'clear' | 'ready' | 'close'
>;

export interface Clock {
  /** Unix milliseconds. */
  nowMs(): number;
  monotonicMs(): number;
}

/** What the gateway takes from outside; each has a real default. */
export interface GatewayPorts {
  readonly connect: (security: SecurityOptions) => Client;
  readonly clock: Clock;
  /** A whole number from 1 to 2^53 − 1 that nobody can guess. */
  readonly randomInteger: () => number;
  /** Takes a defect of the gateway. The client that met it gets an error. */
  readonly report: (error: unknown) => void;
}
