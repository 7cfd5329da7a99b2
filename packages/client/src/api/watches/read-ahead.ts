import { nextTurn, throwIfAborted } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { Backlog, backlogBytesMax, type StoredEvent, type WatchedCopy } from '@kv/watch';

import { listingSilenceMsMax, markSilenceMsMax } from '../../limits.js';
import type { TimePorts } from '../../ports.js';
import { elapsedMs, type Moment, momentOf } from '../../transport/moment.js';
import type { WatchCall } from './watch-call.js';

/** A reader that has kept the event loop for this long lets it turn, so that newer states can arrive. */
const sliceMs = 10;

export interface ReadAheadOptions {
  readonly copy: WatchedCopy;
  /** The reader gets nothing of a listing until it is complete, or larger than this. */
  readonly listingBytesMax: number;
  /** Ends the call after a freeze of this process. A mark may have waited in the socket all that time, and the reader would take it for new. */
  readonly needsFreshMarks: boolean;
  readonly isBatched: boolean;
}

/**
 * Receives the pages of a call into a backlog, whether or not the reader asks for them. If they stayed in the HTTP/2 window, the
 * reader would have to go through every old state of a key.
 */
export class ReadAhead {
  hasToldMark = false;
  readonly #call: WatchCall;
  readonly #options: ReadAheadOptions;
  readonly #ports: TimePorts;
  readonly #backlog: Backlog;
  /** When the last mark or page of the listing arrived. */
  #heardAt: Moment;
  #silenceMsMax = listingSilenceMsMax;
  #isHeldBack = true;
  #wakeReader = (): void => undefined;
  #wakeReceiver: (() => void) | undefined;

  constructor(call: WatchCall, options: ReadAheadOptions, ports: TimePorts) {
    this.#call = call;
    this.#options = options;
    this.#ports = ports;
    this.#heardAt = call.beganAt;
    this.#backlog = new Backlog(options.copy);
  }

  /**
   * Yields the events, choosing each only when it is iterated. When the call ends, it throws the reason and drops the backlog,
   * which the next listing covers.
   */
  async *events(): AsyncGenerator<Iterable<StoredEvent>, never> {
    const lastOfListing = this.#options.listingBytesMax === 0 ? yield* this.#passOn() : undefined;
    const { ended } = this.#call;
    ended.addEventListener('abort', () => {
      this.#backlog.clear();
      this.#wakeReader();
    });
    this.#receive().catch((error: unknown) => this.#call.end(error));
    if (lastOfListing !== undefined) yield lastOfListing;
    for (;;) {
      throwIfAborted(ended);
      if (this.#backlog.isEmpty || this.#isHeldBack) {
        await new Promise<void>((resolve) => (this.#wakeReader = resolve));
        continue;
      }
      // Wait a turn, so that pages which arrive together are merged first. There are many after a reader has blocked the event
      // loop.
      await nextTurn(this.#ports.timers);
      this.#checkFreshness();
      yield this.#slice();
    }
  }

  /**
   * A listing and a batch seldom name a key twice, so a backlog would only cost time. Their pages go straight to the reader.
   *
   * @returns the events of the page with the first mark, unless the watch is batched
   */
  async *#passOn(): AsyncGenerator<StoredEvent[], StoredEvent[]> {
    for (;;) {
      const page = await this.#call.next();
      const events = this.#options.copy.eventsOf(page);
      if (page.syncedAtMs !== 0) this.hasToldMark = true;
      if (this.hasToldMark && !this.#options.isBatched) return events;
      yield events;
      if (page.entries.length > 0) await nextTurn(this.#ports.timers);
    }
  }

  async #receive(): Promise<never> {
    for (;;) {
      const page = await this.#call.next();
      throwIfAborted(this.#call.ended);
      this.#checkFreshness();
      if (page.syncedAtMs !== 0) this.#silenceMsMax = markSilenceMsMax;
      if (page.syncedAtMs !== 0 || this.#call.marksReceived === 0)
        this.#heardAt = momentOf(this.#ports.clock);
      this.#backlog.add(page);
      if (page.syncedAtMs !== 0 || this.#backlog.bytes > this.#options.listingBytesMax)
        this.#isHeldBack = false;
      this.#wakeReader();
      if (this.#isFull) await new Promise<void>((resolve) => (this.#wakeReceiver = resolve));
    }
  }

  #checkFreshness(): void {
    if (this.#options.needsFreshMarks && elapsedMs(this.#heardAt, this.#ports.clock) > this.#silenceMsMax)
      throw new KvError('timeout', 'the watch was not confirmed in time; this process may have been frozen');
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
    return this.#backlog.bytes > Math.max(backlogBytesMax, this.#options.listingBytesMax);
  }
}
