/** The watches of a store. A watch is a series of feeds: after a gap it reports `stale`, and compares a new listing with what it knew. */
import { throwIfAborted } from '@kv/arguments';
import { hasCode, KvError, toKvError } from '@kv/errors';
import {
  type CheckedWatch,
  checkedWatch,
  type StoredEvent,
  type Watch,
  WatchedCopy,
  watchOf,
  type WatchOptions,
} from '@kv/watch';

import type { LocalEngine } from '../engine/local-engine.js';
import { watchMarkIntervalMs } from '../limits.js';
import type { Clock, Timers } from '../ports.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import { copyOfError, readOnlyRefusal } from './refusals.js';
import type { StoreCodecs } from './store-codecs.js';
import { WatchFeed, type WatchFeedParts } from './watch-feed.js';

export interface WatchPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Unlike the store's other timers, these keep the process alive. One runs only while a caller waits for it. */
  readonly keepAliveTimers: Timers;
}

export class EmbeddedWatches {
  readonly #parts: WatchFeedParts;
  readonly #feeds = new Set<WatchFeed>();
  readonly #readOnly: boolean;
  #keepsAlive = true;
  /** The time is on the monotonic clock. */
  #nextSweepAtMs = -Infinity;

  constructor(
    engine: LocalEngine,
    { clock, timers, keepAliveTimers }: WatchPorts,
    { readOnly }: { readonly readOnly: boolean },
  ) {
    this.#readOnly = readOnly;
    this.#parts = {
      engine,
      clock,
      timers: {
        after: (delayMs, callback) => (this.#keepsAlive ? keepAliveTimers : timers).after(delayMs, callback),
        nextTurn: (callback) => timers.nextTurn(callback),
      },
      beforeMark: () => this.#sweep(),
      onEnd: (feed) => void this.#feeds.delete(feed),
    };
  }

  watch<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding>(
    options: WatchOptions<EncodableBy<KeyEncoding>>,
    codecs: StoreCodecs<KeyEncoding, ValueEncoding>,
  ): Watch<DecodedBy<KeyEncoding>, DecodedBy<ValueEncoding>> {
    const checked = codecs.naming('watch', () => {
      if (this.#readOnly) throw readOnlyRefusal();
      return checkedWatch(options, {
        key: (key) => codecs.encodeKey(key),
        prefix: (prefix) => codecs.encodePrefix(prefix),
      });
    });
    return watchOf(
      (signal) => this.#follow(checked, signal),
      {
        key: (bytes) => codecs.decodeKey(bytes),
        value: (bytes) => codecs.decodeValue(bytes),
        prefix: codecs.prefix,
      },
      checked.signal,
    );
  }

  unref(): void {
    this.#keepsAlive = false;
    // A reader that is already waiting has a keep-alive timer, so wake it to replace that.
    for (const feed of this.#feeds) feed.wake();
  }

  close(): void {
    for (const feed of this.#feeds) feed.end(new KvError('closed', 'the store was closed'));
  }

  async *#follow(
    { selector, known }: CheckedWatch,
    signal: AbortSignal,
  ): AsyncGenerator<readonly StoredEvent[], never> {
    const copy = new WatchedCopy(known);
    for (let isStale = false, pauseMs = 0; ;) {
      throwIfAborted(signal);
      this.#parts.engine.throwIfClosed();
      const feed = new WatchFeed(selector, signal, this.#parts);
      this.#feeds.add(feed);
      copy.beginListing();
      try {
        for await (const page of feed.pages({ pauseMs })) {
          if (page.syncedAtMs !== 0) isStale = false;
          yield copy.eventsOf(page);
        }
      } catch (thrown) {
        throwIfAborted(signal);
        const error = copyOfError(thrown);
        // A reader can catch up, a disk can have room again, and a blocked file can become free. All other
        // errors last as long as the store is open.
        const waitsForDisk = hasCode(error, 'disk-full') || hasCode(error, 'unavailable');
        if (!hasCode(error, 'overloaded') && !waitsForDisk) throw error;
        pauseMs = waitsForDisk ? watchMarkIntervalMs : 0;
        if (!isStale) yield [{ type: 'stale', error: toKvError(error) }];
        isStale = true;
      }
    }
  }

  /**
   * Listeners learn of an expiry only from the sweep, which by itself runs too seldom for a watch. All
   * watches share one sweep per second.
   */
  #sweep(): void {
    const { engine, clock } = this.#parts;
    if (clock.monotonicMs() < this.#nextSweepAtMs) return;
    this.#nextSweepAtMs = clock.monotonicMs() + watchMarkIntervalMs;
    if (engine.nextExpiryMs <= clock.nowMs()) engine.dropExpired(clock.nowMs());
  }
}
