/**
 * The events that the client publishes through Node's `diagnostics_channel`. Without subscribers an event is not created, and
 * costs only the check of a flag.
 */
import { AsyncResource } from 'node:async_hooks';
import { type Channel, channel } from 'node:diagnostics_channel';

import type { KvError } from '@kv/errors';

/** `kv:client:operation`: an operation is over, or the request for one page of a range, or an entry of a range could not be decoded. */
export interface OperationEvent {
  /**
   * One of `get`, `put`, `delete`, `touch`, `putIf`, `deleteIf`, `increment` and `commit`. Releases may add names.
   * `update`, `transaction` and locks appear as the operations that they are made of. `entries`, `keys`, `values`,
   * `scan`, `export` and `clear` publish an event under their own name for each page.
   */
  readonly name: string;
  /** The key's bytes, which you must not change. For a page they are the prefix or lower bound of its range, and may be empty. */
  readonly key: Uint8Array;
  /** The endpoint of the first attempt, or `undefined` if the operation was never sent. */
  readonly endpoint: string | undefined;
  readonly durationMs: number;
  /** Why the operation failed, or `undefined` if it succeeded. */
  readonly error: unknown;
}

/** `kv:client:retry`: an attempt failed, and another may follow. */
export interface RetryEvent {
  /** The kind of attempt: `read`, `ticket` or `write`. */
  readonly kind: string;
  /** The endpoint that failed, or `undefined` if none was reached. */
  readonly endpoint: string | undefined;
  readonly error: KvError;
}

/** `kv:client:hedge`: a slow read was sent to another owner as well. */
export interface HedgeEvent {
  readonly key: Uint8Array;
  readonly from: string;
  readonly to: string;
}

/** `kv:client:connection`: an endpoint has started or stopped answering. */
export interface ConnectionEvent {
  readonly endpoint: string;
  readonly state: 'up' | 'down';
  /** Why the client has stopped using the endpoint. It is `undefined` for `up`. */
  readonly error: unknown;
}

export const channels = {
  operation: channel('kv:client:operation'),
  retry: channel('kv:client:retry'),
  hedge: channel('kv:client:hedge'),
  connection: channel('kv:client:connection'),
  /**
   * Carries the error of a forbidden transition, so that the simulator fails its run. It is not part of the
   * public API.
   */
  defect: channel('kv:client:defect'),
};

/** The asynchronous context of a call, which holds the stores of every `AsyncLocalStorage`. */
export type CallContext = AsyncResource;

const contextAtImport = new AsyncResource('KvClient');

/** Returns the current context, if anybody subscribes to the events of calls. */
export function callContext(): CallContext | undefined {
  const { operation, retry, hedge } = channels;
  const isWanted = operation.hasSubscribers || retry.hasSubscribers || hedge.hasSubscribers;
  return isWanted ? new AsyncResource('KvCall') : undefined;
}

/** Starts background work outside the context of the current call, so that its events do not join a trace that has ended. */
export function outsideCall<T>(work: () => T): T {
  return contextAtImport.runInAsyncScope(work);
}

/** Publishes an event in the context of its call. Sockets and timers are shared, so the current context may be that of any other call. */
export function publishEvent(to: Channel, event: object, context = contextAtImport): void {
  context.runInAsyncScope(() => to.publish(event));
}
