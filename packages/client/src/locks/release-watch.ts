import type { StoredEvent } from '@kv/watch';

import type { ResumingWatches } from '../watches/resuming-watches.js';

/** Tells a waiter when the key of its lock has gone. It is only a hint: the waiter still has to win the conditional put. */
export class ReleaseWatch {
  /** The watch is current and shows a holder, so it will report the release. Otherwise the waiter has to poll. */
  showsHolder = false;
  /** Called when the key has gone, or the watch has become stale. */
  wake: (() => void) | undefined;
  readonly #end = new AbortController();
  #hasEntry = false;
  #isSynced = false;

  constructor(key: Uint8Array, watches: Pick<ResumingWatches, 'follow'>) {
    // If the watch is refused, the waiter falls back to polling.
    this.#follow(key, watches).catch(() => this.#hear('stale'));
  }

  close(): void {
    this.#end.abort();
  }

  async #follow(key: Uint8Array, watches: Pick<ResumingWatches, 'follow'>): Promise<void> {
    const watched = { selector: { bytes: key, isPrefix: false }, known: [] };
    for await (const events of watches.follow(watched, this.#end.signal))
      for (const { type } of events) this.#hear(type);
  }

  #hear(type: StoredEvent['type']): void {
    // If the first mark finds no entry, the lock was released before the watch began.
    const isFirstMark = type === 'synced' && !this.#isSynced;
    if (type === 'put' || type === 'gone') this.#hasEntry = type === 'put';
    else this.#isSynced = type === 'synced';
    const showed = this.showsHolder;
    this.showsHolder = this.#hasEntry && this.#isSynced;
    if (!this.showsHolder && (showed || isFirstMark)) this.wake?.();
  }
}
