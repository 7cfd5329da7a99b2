import { CallerSignal } from './caller-signal.js';
import type { CallFailure, FailureAnswer, IncomingCall } from './rpc.js';

export interface OutgoingCall {
  readonly method: string;
  readonly request: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
  /** Whether the call is a session batch that contains an update. */
  readonly hasUpdates?: boolean;
  /** Whether the call travels in order with the session's batches, although it is none. */
  readonly followsBatches?: boolean;
  onReply(response: Uint8Array): void;
  onEnd(): void;
  onFailure(failure: CallFailure): void;
}

/** Whether the answer to a request reaches its caller. */
export type Answering = 'returned' | 'lost';

export class RunningCall {
  readonly outgoing: OutgoingCall;
  wasSent = false;
  #isSettled = false;
  readonly serverSide = new ServerSide();
  /** The number of the next answer to hand over. Answers that overtook it wait in `#early`. */
  #expected = 0;
  /** Whether an event is already scheduled for the next answer that waits. */
  #isHandingOver = false;
  readonly #early = new Map<number, () => void>();

  constructor(
    outgoing: OutgoingCall,
    readonly principal?: IncomingCall['principal'],
  ) {
    this.outgoing = outgoing;
  }

  settle(): void {
    this.#isSettled = true;
  }

  fail(failure: CallFailure): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.outgoing.onFailure(failure);
  }

  /**
   * Hands over the answers of one call in order, each in its own event, even if it waited for an earlier one.
   * An observer therefore sees what the application does with one answer before the next arrives.
   */
  arrived(number: number, act: () => void, later: (act: () => void) => void): void {
    if (this.#isSettled || number < this.#expected) return;
    this.#early.set(number, act);
    if (!this.#isHandingOver) this.#handOver(later);
  }

  #handOver(later: (act: () => void) => void): void {
    this.#isHandingOver = false;
    const next = this.#early.get(this.#expected);
    if (next === undefined || this.#isSettled) return;
    this.#early.delete(this.#expected);
    this.#expected += 1;
    next();
    if (!this.#early.has(this.#expected)) return;
    this.#isHandingOver = true;
    later(() => this.#handOver(later));
  }
}

/** What a handler sees of its caller. */
export class ServerSide {
  readonly signal = new CallerSignal();
  #onFurther: ((message: Uint8Array) => void) | undefined;

  set onFurther(listener: (message: Uint8Array) => void) {
    this.#onFurther = listener;
  }

  /** Delivers a further message of the caller. A message that overtook its call is dropped. */
  further(message: Uint8Array): void {
    this.#onFurther?.(message);
  }
}

interface Way {
  reply(number: number, response: Uint8Array, isLast: boolean): void;
  end(number: number): void;
  fail(answer: FailureAnswer): void;
}

/** One arrival of a call at a server. A duplicated call has two. */
export class Delivery implements IncomingCall {
  readonly method: string;
  readonly request: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
  readonly principal: IncomingCall['principal'];
  readonly #serverSide: ServerSide;
  readonly #way: Way;
  #sequence = 0;

  constructor({ outgoing, serverSide, principal }: RunningCall, answering: Answering, way: Way) {
    this.method = outgoing.method;
    this.request = outgoing.request;
    this.metadata = outgoing.metadata;
    // A copy whose answer is lost has no caller that could cancel it.
    this.#serverSide = answering === 'returned' ? serverSide : new ServerSide();
    this.principal = principal;
    this.#way = way;
  }

  get signal(): AbortSignal {
    return this.#serverSide.signal.asAbortSignal();
  }

  onFurther(listener: (message: Uint8Array) => void): void {
    this.#serverSide.onFurther = listener;
  }

  reply(response: Uint8Array, { isLast }: { readonly isLast: boolean }): void {
    this.#way.reply(this.#next(), response, isLast);
  }

  end(): void {
    this.#way.end(this.#next());
  }

  fail(answer: FailureAnswer): void {
    this.#way.fail(answer);
  }

  #next(): number {
    this.#sequence += 1;
    return this.#sequence - 1;
  }
}
