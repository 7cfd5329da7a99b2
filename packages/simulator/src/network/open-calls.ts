import { KvError } from '@kv/errors';

import type { SimulatedTimers } from '../world/simulated-timers.js';
import { type FailureAnswer, failureAnswerOf, type IncomingCall } from './rpc.js';

/** Returns the answer that a stopping node gives to the requests that it has not read. */
export const unreadAnswer = (): FailureAnswer =>
  failureAnswerOf(new KvError('closed', 'the node is stopping', { outcome: 'not-applied' }));

const lookEveryMs = 2;

/**
 * Tracks the calls in flight at a node, so that it can finish them before it stops, as the real server does.
 */
export class OpenCalls {
  readonly #open = new Set<IncomingCall>();

  watched(call: IncomingCall): IncomingCall {
    this.#open.add(call);
    return new WatchedCall(call, this.#open);
  }

  /** Resolves once all calls are answered or cancelled. Calls that are still open after `withinMs` fail. */
  async drain(withinMs: number, timers: Pick<SimulatedTimers, 'after'>): Promise<void> {
    const isAwaited = ({ signal }: IncomingCall): boolean => !signal.aborted;
    for (let waitedMs = 0; waitedMs < withinMs && [...this.#open].some(isAwaited); waitedMs += lookEveryMs)
      await new Promise<void>((resolve) => void timers.after(lookEveryMs, resolve));
    for (const call of this.#open)
      call.fail(failureAnswerOf(new KvError('unavailable', 'the node has stopped', { outcome: 'unknown' })));
  }
}

class WatchedCall implements IncomingCall {
  readonly method: string;
  readonly request: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
  readonly #call: IncomingCall;
  readonly #open: Set<IncomingCall>;

  constructor(call: IncomingCall, open: Set<IncomingCall>) {
    this.method = call.method;
    this.request = call.request;
    this.metadata = call.metadata;
    this.#call = call;
    this.#open = open;
  }

  get principal(): IncomingCall['principal'] {
    return this.#call.principal;
  }

  get signal(): AbortSignal {
    return this.#call.signal;
  }

  onFurther(listener: (message: Uint8Array) => void): void {
    this.#call.onFurther(listener);
  }

  reply(response: Uint8Array, facts: { readonly isLast: boolean }): void {
    if (facts.isLast) this.#open.delete(this.#call);
    this.#call.reply(response, facts);
  }

  end(): void {
    this.#open.delete(this.#call);
    this.#call.end();
  }

  fail(answer: FailureAnswer): void {
    this.#open.delete(this.#call);
    this.#call.fail(answer);
  }
}
