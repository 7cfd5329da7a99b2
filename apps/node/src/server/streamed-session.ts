import { KvError } from '@kv/errors';

import { sessionUnsentBytesMax } from '../limits.js';
import type { Session, SessionPorts } from '../transport.js';
import type { ServedCall } from '@kv/streams';
import type { NodeCallHandler, NodeMethod } from './guarded-method.js';

export interface SessionOptions {
  readonly requestBytesMax: number;
  /** At this number of unanswered operations the node stops reading the stream. */
  readonly underWayMax: number;
}

/** Makes a streaming method that carries the session of a client, or of another member. */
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

  drain(): Promise<void> {
    return this.refuseRest(new KvError('closed', 'the node is stopping', { outcome: 'not-applied' }));
  }

  async refuseRest(error: Error): Promise<void> {
    await this.#session.drained();
    // A call that has ended meanwhile gave its operations up unanswered.
    if (this.#isClosed) return;
    // Whatever was begun has been answered. The outcome tells the caller that it may send the rest elsewhere, updates included.
    this.#call.fail(error);
  }

  /** Pauses reading while the caller sends faster than it is served, or does not read its answers. */
  #adjust(): void {
    const isFull =
      this.#session.underWay >= this.#options.underWayMax || this.#call.unsentBytes >= sessionUnsentBytesMax;
    if (isFull) this.#call.pause();
    else this.#call.resume();
  }
}
