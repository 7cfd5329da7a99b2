import { Backlog, backlogBytesMax, type StoredEvent, type WatchedCopy } from '@kv/watch';

import type { TimePorts } from '../ports.js';
import type { WatchCall } from './watch-call.js';

/** A reader that has kept the event loop for this long lets it turn, so that newer states can arrive. */
const sliceMs = 10;

export interface ReadAheadOptions {
  readonly copy: WatchedCopy;
  /** The reader gets nothing of a listing until it is complete, or larger than this. */
  readonly listingBytesMax: number;
}

/**
 * Receives the pages of a call into a backlog, whether or not the reader asks for them. Left in the window of HTTP/2, every old state of
 * a key would wait there for the reader.
 */
export class ReadAhead {
  hasToldMark = false;
  readonly #call: WatchCall;
  readonly #listingBytesMax: number;
  readonly #ports: TimePorts;
  readonly #backlog: Backlog;
  #isHeldBack = true;
  #wakeReader = (): void => undefined;
  #wakeReceiver: (() => void) | undefined;

  constructor(call: WatchCall, { copy, listingBytesMax }: ReadAheadOptions, ports: TimePorts) {
    this.#call = call;
    this.#listingBytesMax = listingBytesMax;
    this.#ports = ports;
    this.#backlog = new Backlog(copy);
  }

  /** Each event is chosen only when it is iterated. Throws why the call has ended, and drops the backlog, which the next listing covers. */
  async *events(): AsyncGenerator<Iterable<StoredEvent>, never> {
    const { ended } = this.#call;
    ended.addEventListener('abort', () => {
      this.#backlog.clear();
      this.#wakeReader();
    });
    this.#receive().catch((error: unknown) => this.#call.end(error));
    for (;;) {
      ended.throwIfAborted();
      if (this.#backlog.isEmpty || this.#isHeldBack) {
        await new Promise<void>((resolve) => (this.#wakeReader = resolve));
        continue;
      }
      // The pages that arrive together are merged first. After a reader that blocked the event loop they are many.
      await new Promise<void>((resolve) => this.#ports.timers.nextTurn(resolve));
      yield this.#slice();
    }
  }

  async #receive(): Promise<never> {
    for (;;) {
      const page = await this.#call.next();
      this.#call.ended.throwIfAborted();
      this.#backlog.add(page);
      if (page.syncedAtMs !== 0 || this.#backlog.bytes > this.#listingBytesMax) this.#isHeldBack = false;
      this.#wakeReader();
      if (this.#isFull) await new Promise<void>((resolve) => (this.#wakeReceiver = resolve));
    }
  }

  *#slice(): Generator<StoredEvent, void> {
    const { clock } = this.#ports;
    const endsAtMs = clock.monotonicMs() + sliceMs;
    do {
      const events = this.#backlog.take();
      if (events.at(-1)?.type === 'synced') this.hasToldMark = true;
      if (!this.#isFull) {
        this.#wakeReceiver?.();
        this.#wakeReceiver = undefined;
      }
      yield* events;
    } while (!this.#backlog.isEmpty && clock.monotonicMs() < endsAtMs);
  }

  get #isFull(): boolean {
    return this.#backlog.bytes > Math.max(backlogBytesMax, this.#listingBytesMax);
  }
}
