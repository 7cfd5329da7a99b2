/**
 * Sends calls to one peer over one long-lived stream, which is opened on first use and again after it has ended. A call is a
 * message with an id. Its answers carry that id, and come in any order.
 *
 * It matters whether a call was sent, because only one that certainly was not may fail as `not-applied` (protocol rule *Outcomes*). A
 * call that waits here is unsent. Once it was handed to the stream, a failure is `unknown` unless the peer refused the call.
 */
import { KvError } from '@kv/errors';
import { type CallFailure, kvErrorFromFailure } from '@kv/proto';

import type { Connection } from './connection.adapter.js';
import { MessageStream, type MessageStreamOptions } from './message-stream.adapter.js';
import type { Timers } from './ports.js';
import { UnderWay } from './under-way.js';

export interface StreamCall {
  /** `CallStream.add` assigns the id. */
  id: number;
  /** The stream that the call was sent on, or `undefined` while it is unsent. */
  stream: MessageStream | undefined;
  /** When the call times out, by the monotonic clock. With `Infinity` the caller enforces its own deadline. */
  readonly deadlineAtMs: number;
  /** Called just before the call is sent. Returns its framed message, or `undefined` if the call is no longer wanted. */
  leave(nowMs: number): Buffer | undefined;
  /** Called when no answer will come, but never from within `send`. */
  fail(error: KvError): void;
}

export interface CallStreamOptions extends Pick<MessageStreamOptions, 'onArriving'> {
  /** The method's path, as in `/package.Service/Method`. */
  readonly path: string;
  /** The largest message that this stream accepts. */
  readonly messageBytesMax: number;
  /** The number of distinct ids. Every id is below it. */
  readonly ids: number;
  /** While this many bytes wait for the network, further calls are held back, and can still be withdrawn unsent. */
  readonly unsentBytesMax: number;
  /** The longest that a call waits for a connection. */
  readonly connectTimeoutMs: number;
  /** The pause before reopening a stream that the peer ended without any answer. It doubles from `firstMs` to `lastMs`. */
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
  /** The calls that are neither answered nor given up, on this stream or an earlier one. */
  readonly #calls = new UnderWay<Call>();
  #stream: MessageStream | undefined;
  /** The calls that are not sent yet, in order. */
  #waiting: Call[] = [];
  #isOpening = false;
  #isFinished = false;
  #lastId = 0;
  /** How many streams in a row have ended without any answer. */
  #failures = 0;
  #retryAtMs = -Infinity;
  #sweepAtMs = Infinity;
  #cancelSweep = (): void => undefined;

  /**
   * @param onMessage Handles an answer: it finds the call with `get`, and releases it with `forget`. If it throws, the stream
   * ends.
   */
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

  /** Whether calls travel on the gRPC connection, rather than on a frame socket. */
  get sharesConnection(): boolean {
    return this.#stream?.sharesConnection === true;
  }

  get(id: number): Call | undefined {
    return this.#calls.get(id);
  }

  /** Releases a call that was answered or is no longer wanted. */
  forget(call: Call): void {
    this.#calls.delete(call.id);
  }

  /** Registers a call and assigns its id. This is separate from `send`, so that the message can be built in between. */
  add(call: Call): void {
    call.id = this.#nextId();
    this.#calls.add(call);
  }

  /** Sends a call that was added, or queues it until the stream can take it. */
  send(call: Call): void {
    this.#sweepBy(call.deadlineAtMs);
    if (this.#waiting.length === 0 && this.#canTake(this.#stream)) {
      this.#leave(call, this.#stream, this.#ports.clock.monotonicMs());
      return;
    }
    this.#waiting.push(call);
    if (this.#stream?.isOpen !== true) void this.#open();
  }

  /** Sends a message that gets no answer. It is silently dropped if the stream is not open. */
  tell(frame: Buffer): void {
    if (this.#stream?.isOpen === true) this.#stream.send(frame);
  }

  /** Ends the stream once the waiting calls are sent. They and the calls in flight are still answered. */
  finish(): void {
    this.#isFinished = true;
    if (this.#waiting.length === 0) this.#stream?.finish();
  }

  /** Call this after the connection was closed. Waiting and later calls then fail with `closed`. */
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
      // Skip a call that was given up while it waited.
      if (this.#calls.get(call.id) === call) this.#leave(call, this.#stream, nowMs);
    }
    this.#waiting = this.#waiting.slice(sent);
    if (this.#isFinished) this.finish();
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

  /** Opens a new stream. @throws KvError with `not-applied` */
  async #opened(): Promise<MessageStream> {
    if (this.#ports.clock.monotonicMs() < this.#retryAtMs) {
      // A call must never fail from within `send`.
      await Promise.resolve();
      throw notSent('the peer ended its stream a moment ago');
    }
    const session = await this.#connection.connected({ timeoutMs: this.#options.connectTimeoutMs });
    // The old stream would keep its abandoned connection open. Its calls in flight are still answered.
    this.#stream?.finish();
    let isAnswered = false;
    try {
      const headers = this.#connection.headersFor(session);
      const options = { ...this.#options, headers, frames: this.#connection.framesFor(session) };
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
    const { code, message, outcome: told, retryAfterMs } = kvErrorFromFailure(end);
    // Calls may have been carried out, unless the stream was refused as it was opened, or a peer that stops or has no room says that they were not.
    const isRefused = code === 'unimplemented' || code === 'unauthenticated' || code === 'permission-denied';
    const hasNoRoom = code === 'overloaded' && retryAfterMs !== undefined;
    const isDrained = (code === 'closed' || hasNoRoom) && told === 'not-applied';
    const outcome = (isRefused && !isAnswered) || stream.wasRefused || isDrained ? 'not-applied' : 'unknown';
    const error = new KvError(code, message, { outcome, retryAfterMs, cause: end.cause });
    this.#failAll(
      this.#calls.all().filter((call) => call.stream === stream),
      error,
    );
    if (stream === this.#stream && !this.#isOpening)
      this.#failWaiting(hasNoRoom && isDrained ? error : notSent(message, end.cause));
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
    // The call has been given up already.
    if (this.#calls.get(call.id) !== call) return;
    this.forget(call);
    call.fail(error);
  }

  #nextId(): number {
    do this.#lastId = (this.#lastId + 1) % this.#options.ids;
    while (this.#calls.get(this.#lastId) !== undefined);
    return this.#lastId;
  }

  /**
   * All calls share one timer. Most are answered long before their deadline, and a timer for each would cost more than its
   * message.
   */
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
        this.#fail(call, new KvError('timeout', this.#connection.timeoutReason, { outcome }));
      }
    }
    this.#sweepBy(nextAtMs);
  }
}

function notSent(message: string, cause?: unknown): KvError {
  return new KvError('unavailable', message, { outcome: 'not-applied', cause });
}
