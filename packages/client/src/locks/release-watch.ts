import type { StoredEvent } from '@kv/watch';

import type { ResumingWatches } from '../watches/resuming-watches.js';

/** Tells a waiter when the key of its lock has gone. It is only a hint: the waiter still has to win the conditional put. */
export class ReleaseWatch {
  /** The watch is current and shows a holder, so it will tell the release. Otherwise the waiter has to poll. */
  showsHolder = false;
  /** Is called when the key has gone, or the watch can no longer tell. */
  wake: (() => void) | undefined;
  readonly #end = new AbortController();
  #hasEntry = false;
  #isSynced = false;

  constructor(key: Uint8Array, watches: Pick<ResumingWatches, 'follow'>) {
    // Where watches are refused, polling is all that is left.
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
    // The first mark of a watch that shows no entry: the lock was released before the watch began.
    const isFirstMark = type === 'synced' && !this.#isSynced;
    if (type === 'put' || type === 'gone') this.#hasEntry = type === 'put';
    else this.#isSynced = type === 'synced';
    const showed = this.showsHolder;
    this.showsHolder = this.#hasEntry && this.#isSynced;
    if (!this.showsHolder && (showed || isFirstMark)) this.wake?.();
  }
}
