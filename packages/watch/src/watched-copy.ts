import type { Version } from '@kv/hlc';

import type { StoredEvent } from './events.js';
import { type KeyName, keyNamed, nameOf } from './key-name.js';

/** What a store says to a watch at a time: the results of reads, each key at most once, and perhaps a mark behind them. */
export interface WatchPage {
  readonly entries: readonly WatchedEntry[];
  /** Keys that have no entry. */
  readonly gone: readonly Uint8Array[];
  /** Unix milliseconds; 0 = the page has no mark. */
  readonly syncedAtMs: number;
}

export interface WatchedEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly version: Version;
  /** Unix milliseconds; 0 = never. */
  readonly expiresAtMs: number;
}

interface Known extends Version {
  /** The number of the last listing that named the key. */
  listing: number;
}

/**
 * The version of each key that the reader of a watch takes for alive (protocol rule 44). It turns pages into events: it leaves out what
 * changes nothing, and finds the keys that went while no listing was followed.
 */
export class WatchedCopy {
  readonly #known = new Map<KeyName, Known>();
  #listing = 0;
  #isListing = false;

  constructor(known: Iterable<readonly [key: Uint8Array, version: Version]> = []) {
    for (const [key, version] of known) this.#remember(nameOf(key), version);
  }

  has(name: KeyName): boolean {
    return this.#known.has(name);
  }

  /** The pages that follow name every key that has an entry, before their first mark. */
  beginListing(): void {
    this.#listing += 1;
    this.#isListing = true;
  }

  eventsOf({ entries, gone, syncedAtMs }: WatchPage): StoredEvent[] {
    const events: StoredEvent[] = [];
    for (const { key, value, version, expiresAtMs } of entries) {
      const name = nameOf(key);
      const known = this.#known.get(name);
      this.#remember(name, version);
      if (known?.timestamp === version.timestamp && known.node === version.node) continue;
      events.push({
        type: 'put',
        key,
        value,
        version,
        expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
      });
    }
    for (const key of gone) if (this.#known.delete(nameOf(key))) events.push({ type: 'gone', key });
    if (syncedAtMs === 0) return events;
    if (this.#isListing) this.#endListing(events);
    events.push({ type: 'synced', atMs: syncedAtMs });
    return events;
  }

  #remember(name: KeyName, { timestamp, node }: Version): void {
    this.#known.set(name, { timestamp, node, listing: this.#listing });
  }

  /** A listing shows no deletes, and their tombstones may be purged, so only this comparison finds them. */
  #endListing(events: StoredEvent[]): void {
    this.#isListing = false;
    for (const [name, { listing }] of this.#known) {
      if (listing === this.#listing) continue;
      this.#known.delete(name);
      events.push({ type: 'gone', key: keyNamed(name) });
    }
  }
}
