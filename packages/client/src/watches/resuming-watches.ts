/** A watch is a series of calls. After every gap it reports `stale`, calls any node, and compares the new listing with what it knew (rule 44). */
import { type ErrorCode, type KvError, toKvError } from '@kv/errors';
import type { WatchRequest } from '@kv/proto';
import { type CheckedWatch, type KeySelector, type StoredEvent, WatchedCopy } from '@kv/watch';

import { asBuffer } from '../arguments/encoding.js';
import type { EndpointPool } from '../discovery/endpoint-pool.js';
import { fewAttempts, markSilenceMsMax, watchBackoffMsMax } from '../limits.js';
import { Call, type CallRequest } from '../operations/call.js';
import type { SystemPorts } from '../ports.js';
import type { Attempts } from '../retries/attempts.js';
import { backoffMs } from '../retries/backoff.js';
import { closedError, failedAt } from '../retries/failure.js';
import { ReadAhead, type ReadAheadOptions } from './read-ahead.js';
import { WatchCall } from './watch-call.js';

export interface ResumingWatchesPorts extends SystemPorts {
  readonly attempts: Pick<Attempts, 'begin'>;
  readonly endpoints: Pick<EndpointPool, 'blame'>;
}

type Followed = Pick<CheckedWatch, 'selector' | 'known'> & Partial<Pick<ReadAheadOptions, 'listingBytesMax'>>;

export class ResumingWatches {
  readonly #ports: ResumingWatchesPorts;
  /** What ends each watch. */
  readonly #open = new Set<AbortController>();
  #isClosed = false;

  constructor(ports: ResumingWatchesPorts) {
    this.#ports = ports;
  }

  /** The events, some at a time. It throws the signal's reason, or a KvError that no further call would mend. */
  async *follow(
    { selector, known, listingBytesMax = 0 }: Followed,
    signal: AbortSignal,
  ): AsyncGenerator<Iterable<StoredEvent>, never> {
    if (this.#isClosed) throw closedError();
    signal.throwIfAborted();
    const end = new AbortController();
    const onAbort = (): void => {
      this.#open.delete(end);
      end.abort(signal.reason);
    };
    signal.addEventListener('abort', onAbort);
    this.#open.add(end);
    try {
      const loop = new WatchLoop(requestOf(selector), end.signal, this.#ports);
      return yield* loop.run({ copy: new WatchedCopy(known), listingBytesMax });
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.#open.delete(end);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#open) end.abort(closedError());
  }
}

class WatchLoop {
  readonly #request: WatchRequest;
  readonly #signal: AbortSignal;
  readonly #ports: ResumingWatchesPorts;
  /** Ends the call or the pause. */
  #interrupt = (): void => undefined;
  /** Calls that have failed since the watch was last steady, and how many of the latest were refused. */
  #failures = 0;
  #refusals = 0;
  #wasAccepted = false;
  #isStale = false;

  constructor(request: WatchRequest, signal: AbortSignal, ports: ResumingWatchesPorts) {
    this.#request = request;
    this.#signal = signal;
    this.#ports = ports;
    signal.addEventListener('abort', () => this.#interrupt());
  }

  async *run(options: ReadAheadOptions): AsyncGenerator<Iterable<StoredEvent>, never> {
    for (;;) {
      const error = yield* this.#call(options);
      this.#signal.throwIfAborted();
      this.#refusals = this.#isRefusal(error.code) ? this.#refusals + 1 : 0;
      if (finalCodes.has(error.code) || this.#refusals === fewAttempts) throw error;
      // A watch that no node has accepted yet has no copy to doubt, and will probably end with this error.
      if (!this.#isStale && (this.#wasAccepted || this.#refusals === 0)) {
        this.#isStale = true;
        yield [{ type: 'stale', error }];
      }
      await this.#pause();
    }
  }

  /** @returns why it has ended */
  async *#call(options: ReadAheadOptions): AsyncGenerator<Iterable<StoredEvent>, KvError> {
    let call: WatchCall;
    try {
      call = await this.#accepted();
    } catch (error) {
      return toKvError(error);
    }
    this.#wasAccepted = true;
    this.#refusals = 0;
    options.copy.beginListing();
    const readAhead = new ReadAhead(call, options, this.#ports);
    try {
      return yield* readAhead.events();
    } catch (error) {
      if (readAhead.hasToldMark) this.#isStale = false;
      // Only a third mark shows a call that lasts. Calls that fail right after their listing must not list again at full speed.
      if (call.marksReceived >= 3) this.#failures = 0;
      if (!this.#signal.aborted) this.#ports.endpoints.blame(call.contact);
      return failedAt(call.contact, error);
    } finally {
      call.end();
    }
  }

  /** One attempt, at a node that is known to answer and to belong to the cluster. */
  #accepted(): Promise<WatchCall> {
    const send: CallRequest<WatchCall>['send'] = (contact, { signal }) => {
      const call = new WatchCall(contact, this.#request, this.#ports);
      signal.addEventListener('abort', () => call.end());
      this.#interrupt = () => call.end();
      return call.accepted();
    };
    const bounds = { timeoutMs: markSilenceMsMax, signal: this.#signal };
    return new Promise((resolve, reject) => {
      this.#ports.attempts.begin(new Call('watch', { send, isRetried: false }, bounds), { resolve, reject });
    });
  }

  /** Other nodes may think otherwise, so a few are asked. A watch that has run keeps trying while the nodes have no room. */
  #isRefusal(code: ErrorCode): boolean {
    return (
      code === 'unimplemented' || code === 'unauthenticated' || (code === 'overloaded' && !this.#wasAccepted)
    );
  }

  /** The pause is random, so that the clients of a lost node do not all list at once. */
  #pause(): Promise<void> {
    const { timers, random } = this.#ports;
    this.#signal.throwIfAborted();
    const pauseMs = backoffMs(this.#failures, { maxMs: watchBackoffMsMax, random });
    this.#failures += 1;
    return new Promise((resolve) => {
      const cancel = timers.after(pauseMs, resolve);
      this.#interrupt = () => {
        cancel();
        resolve();
      };
    });
  }
}

/** Every node would say the same. */
const finalCodes: ReadonlySet<ErrorCode> = new Set(['invalid-argument', 'permission-denied']);

const none = Buffer.alloc(0);

function requestOf({ bytes, isPrefix }: KeySelector): WatchRequest {
  return isPrefix ? { prefix: asBuffer(bytes), key: none } : { prefix: none, key: asBuffer(bytes) };
}
