/**
 * Calls to one peer over one long stream, which is opened when it is first needed, and anew once it has ended. A call is a message
 * with an id, and its answers name that, in any order.
 *
 * What needs care is whether a call has left: only of one that certainly has not may be said that nothing was applied (protocol
 * rule 12). A call that waits here has not left; once it was handed over every failure says `unknown`.
 */
import { KvError } from '@kv/errors';
import { type CallFailure, kvErrorFromFailure } from '@kv/proto';

import type { Connection } from './connection.adapter.js';
import { MessageStream } from './message-stream.adapter.js';
import type { Timers } from './ports.js';
import { UnderWay } from './under-way.js';

export interface StreamCall {
  /** Set by the stream. */
  id: number;
  /** Over which it left; undefined before. */
  stream: MessageStream | undefined;
  /** By the monotonic clock; `Infinity`: its caller sees to that. */
  readonly deadlineAtMs: number;
  /** It leaves now. @returns its message with the prefix; undefined: nobody waits for it any more */
  leave(nowMs: number): Buffer | undefined;
  /** No answer follows. Never called from within `send`. */
  fail(error: KvError): void;
}

export interface CallStreamOptions {
  /** `/package.Service/Method`. */
  readonly path: string;
  /** Of a message that is received. */
  readonly messageBytesMax: number;
  /** Ids are below this. */
  readonly ids: number;
  /** While the network has not taken so many bytes, calls wait here, and can still be taken back unsent. */
  readonly unsentBytesMax: number;
  /** No call waits longer for a connection. */
  readonly connectTimeoutMs: number;
  /** A peer that ends a stream without one answer is left alone for so long: pauses double from the first to the last. */
  readonly pauses: { readonly firstMs: number; readonly lastMs: number };
}

export interface CallStreamPorts {
  readonly clock: { monotonicMs(): number };
  readonly timers: Timers;
}

export class CallStream<Call extends StreamCall> {
  readonly #connection: Connection;
  readonly #options: CallStreamOptions;
  readonly #ports: CallStreamPorts;
  readonly #onMessage: (message: Buffer) => void;
  /** Neither answered nor given up, whichever stream took them. */
  readonly #calls = new UnderWay<Call>();
  #stream: MessageStream | undefined;
  /** They have not left, in order. */
  #waiting: Call[] = [];
  #isOpening = false;
  #lastId = 0;
  /** Streams in a row without one answer. */
  #failures = 0;
  #retryAtMs = -Infinity;
  #sweepAtMs = Infinity;
  #cancelSweep = (): void => undefined;

  /** @param onMessage finds the call with `get`, and lets go of it with `forget`; whatever it throws ends the stream */
  constructor(
    connection: Connection,
    options: CallStreamOptions,
    ports: CallStreamPorts,
    onMessage: (message: Buffer) => void,
  ) {
    this.#connection = connection;
    this.#options = options;
    this.#ports = ports;
    this.#onMessage = onMessage;
  }

  get(id: number): Call | undefined {
    return this.#calls.get(id);
  }

  /** It was answered, or nobody waits for it. */
  forget(call: Call): void {
    this.#calls.delete(call.id);
  }

  /** Names it; for a message that is made before `send`. */
  add(call: Call): void {
    call.id = this.#nextId();
    this.#calls.add(call);
  }

  /** What was added leaves at once, if it can. */
  send(call: Call): void {
    this.#sweepBy(call.deadlineAtMs);
    if (this.#waiting.length === 0 && this.#canTake(this.#stream)) {
      this.#leave(call, this.#stream, this.#ports.clock.monotonicMs());
      return;
    }
    this.#waiting.push(call);
    if (this.#stream?.isOpen !== true) void this.#open();
  }

  /** Something that is not answered; nobody is told if it cannot leave now. */
  tell(frame: Buffer): void {
    if (this.#stream?.isOpen === true) this.#stream.send(frame);
  }

  /** Its connection was closed: what waits, or comes now, is told so. */
  close(): void {
    this.#stream = undefined;
    if (this.#waiting.length > 0) void this.#open();
  }

  #canTake(stream: MessageStream | undefined): stream is MessageStream {
    return stream?.isOpen === true && stream.unsentBytes < this.#options.unsentBytesMax;
  }

  #leave(call: Call, stream: MessageStream, nowMs: number): void {
    const frame = call.leave(nowMs);
    if (frame === undefined) {
      this.forget(call);
      return;
    }
    call.stream = stream;
    this.#connection.noteUse();
    stream.send(frame);
  }

  #sendWaiting(): void {
    const nowMs = this.#ports.clock.monotonicMs();
    let sent = 0;
    for (const call of this.#waiting) {
      if (!this.#canTake(this.#stream)) break;
      sent += 1;
      // Else it was given up.
      if (this.#calls.get(call.id) === call) this.#leave(call, this.#stream, nowMs);
    }
    this.#waiting = this.#waiting.slice(sent);
    if (this.#waiting.length > 0 && this.#stream?.isOpen !== true) void this.#open();
  }

  async #open(): Promise<void> {
    if (this.#isOpening) return;
    this.#isOpening = true;
    try {
      this.#stream = await this.#opened();
    } catch (error) {
      this.#failWaiting(error as KvError);
    }
    this.#isOpening = false;
    this.#sendWaiting();
  }

  /** @throws KvError, not applied */
  async #opened(): Promise<MessageStream> {
    if (this.#ports.clock.monotonicMs() < this.#retryAtMs) {
      // Never from within `send`.
      await Promise.resolve();
      throw notSent('the peer ended its stream a moment ago');
    }
    const session = await this.#connection.connected({ timeoutMs: this.#options.connectTimeoutMs });
    // One on a connection that is left keeps that open until it ends; what is under way is answered.
    this.#stream?.finish();
    let isAnswered = false;
    try {
      const options = { ...this.#options, headers: this.#connection.headersFor(session) };
      const stream = new MessageStream(session, options, {
        onMessage: (message) => {
          isAnswered = true;
          this.#onMessage(message);
        },
        onDrain: () => this.#sendWaiting(),
        onEnd: (end) => this.#ended(stream, end, isAnswered),
      });
      return stream;
    } catch (cause) {
      throw notSent('the connection was just lost', cause);
    }
  }

  #ended(stream: MessageStream, end: CallFailure, isAnswered: boolean): void {
    if (isAnswered) this.#failures = 0;
    else {
      const { firstMs, lastMs } = this.#options.pauses;
      const pauseMs = Math.min(firstMs * 2 ** Math.min(this.#failures, 20), lastMs);
      this.#retryAtMs = this.#ports.clock.monotonicMs() + pauseMs;
      this.#failures += 1;
    }
    const { code, message, outcome: told } = kvErrorFromFailure(end);
    // Calls may have been carried out, unless the stream was refused as it was opened, or a peer that stops says that they were not.
    const isRefused = code === 'unimplemented' || code === 'unauthenticated' || code === 'permission-denied';
    const isDrained = code === 'closed' && told === 'not-applied';
    const outcome = (isRefused && !isAnswered) || stream.wasRefused || isDrained ? 'not-applied' : 'unknown';
    const error = new KvError(code, message, { outcome, cause: end.cause });
    this.#failAll(
      this.#calls.all().filter((call) => call.stream === stream),
      error,
    );
    if (stream === this.#stream && !this.#isOpening) this.#failWaiting(notSent(message, end.cause));
  }

  #failWaiting(error: KvError): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#failAll(waiting, error);
  }

  #failAll(calls: readonly Call[], error: KvError): void {
    for (const call of calls) this.#fail(call, error);
    if (this.#calls.size === 0) this.#restSweep();
  }

  #fail(call: Call, error: KvError): void {
    // Else it was given up.
    if (this.#calls.get(call.id) !== call) return;
    this.forget(call);
    call.fail(error);
  }

  #nextId(): number {
    do this.#lastId = (this.#lastId + 1) % this.#options.ids;
    while (this.#calls.get(this.#lastId) !== undefined);
    return this.#lastId;
  }

  /** One timer for all calls: most are answered long before, and a timer for each would cost more than its message. */
  #sweepBy(atMs: number): void {
    if (atMs >= this.#sweepAtMs) return;
    this.#restSweep();
    this.#sweepAtMs = atMs;
    const inMs = Math.max(0, atMs - this.#ports.clock.monotonicMs());
    this.#cancelSweep = this.#ports.timers.after(inMs, () => this.#sweep());
  }

  #restSweep(): void {
    this.#cancelSweep();
    this.#sweepAtMs = Infinity;
  }

  #sweep(): void {
    const nowMs = this.#ports.clock.monotonicMs();
    this.#restSweep();
    let nextAtMs = Infinity;
    for (const call of this.#calls.all()) {
      if (call.deadlineAtMs > nowMs) nextAtMs = Math.min(nextAtMs, call.deadlineAtMs);
      else {
        const outcome = call.stream === undefined ? 'not-applied' : 'unknown';
        this.#fail(call, new KvError('timeout', 'it did not answer in time', { outcome }));
      }
    }
    this.#sweepBy(nextAtMs);
  }
}

function notSent(message: string, cause?: unknown): KvError {
  return new KvError('unavailable', message, { outcome: 'not-applied', cause });
}
