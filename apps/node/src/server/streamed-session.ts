import type { KvError } from '@kv/errors';

import { sessionUnsentBytesMax } from '../limits.js';
import type { Session, SessionPorts } from '../transport.js';
import type { ServedCall } from '@kv/streams';
import type { NodeCallHandler, NodeMethod } from './guarded-method.js';

export interface SessionOptions {
  readonly requestBytesMax: number;
  /** Operations that are not answered; above it the node reads no further. */
  readonly underWayMax: number;
  /** What the caller is told when the node stops; default: that all is well. */
  readonly ending?: () => KvError;
}

/** A stream that carries a session: of a client, or of another member. */
export function streamedSession(open: (ports: SessionPorts) => Session, options: SessionOptions): NodeMethod {
  const { requestBytesMax } = options;
  return {
    requestBytesMax,
    isStream: true,
    open: (call, principal) => new StreamedSession(call, (ports) => open({ ...ports, principal }), options),
  };
}

class StreamedSession implements NodeCallHandler {
  readonly #call: ServedCall;
  readonly #session: Session;
  readonly #options: SessionOptions;

  constructor(call: ServedCall, open: (ports: SessionPorts) => Session, options: SessionOptions) {
    this.#call = call;
    this.#options = options;
    this.#session = open({
      unsentBytes: () => call.unsentBytes,
      emit: (message) => {
        call.send(message);
        this.#adjust();
      },
    });
  }

  get isBusy(): boolean {
    return this.#session.underWay > 0;
  }

  onMessage(message: Buffer): void {
    this.#session.receive(message);
    this.#adjust();
  }

  onSent(): void {
    this.#adjust();
  }

  onEnd(): void {
    void this.#session.drained().then(() => this.#call.end());
  }

  onClosed(): void {
    this.#session.close();
  }

  async drain(): Promise<void> {
    await this.#session.drained();
    const { ending } = this.#options;
    if (ending === undefined) this.#call.end();
    else this.#call.fail(ending());
  }

  /** A caller that sends faster than it is served, or does not take its answers, waits with the rest. */
  #adjust(): void {
    const isFull =
      this.#session.underWay >= this.#options.underWayMax || this.#call.unsentBytes >= sessionUnsentBytesMax;
    if (isFull) this.#call.pause();
    else this.#call.resume();
  }
}
