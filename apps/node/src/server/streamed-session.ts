import { KvError } from '@kv/errors';

import { sessionUnsentBytesMax } from '../limits.js';
import type { Session, SessionPorts } from '../transport.js';
import type { ServedCall } from '@kv/streams';
import type { NodeCallHandler, NodeMethod } from './guarded-method.js';

export interface SessionOptions {
  readonly requestBytesMax: number;
  /** Operations that are not answered; above it the node reads no further. */
  readonly underWayMax: number;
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
  #isClosed = false;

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
    this.#isClosed = true;
    this.#session.close();
  }

  async drain(): Promise<void> {
    await this.#session.drained();
    // A call that has ended meanwhile gave its operations up unanswered.
    if (this.#isClosed) return;
    // Whatever was begun has been answered. The outcome tells the caller that it may send the rest elsewhere, updates included.
    this.#call.fail(new KvError('closed', 'the node is stopping', { outcome: 'not-applied' }));
  }

  /** A caller that sends faster than it is served, or does not take its answers, waits with the rest. */
  #adjust(): void {
    const isFull =
      this.#session.underWay >= this.#options.underWayMax || this.#call.unsentBytes >= sessionUnsentBytesMax;
    if (isFull) this.#call.pause();
    else this.#call.resume();
  }
}
