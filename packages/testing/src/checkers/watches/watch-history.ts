import type { Level, Version } from '../basic-types.js';

/** One key, or all keys that begin with a prefix. */
export type WatchedKeys = { readonly key: string } | { readonly prefix: string };

/** A client keeps a copy of some keys. A watch that resumes with the copy of an earlier one is the same watch. */
export interface WatchHistory {
  /** The id is unique among the watches of the history. */
  readonly id: number;
  readonly client: number;
  readonly keys: WatchedKeys;
  readonly beganMs: number;
  /** The events in the order in which they arrived. */
  readonly events: readonly WatchedEvent[];
  /**
   * Is true if the watch was still open when the final states were taken, and had time to catch
   * up afterwards.
   */
  readonly lastsToEnd: boolean;
}

export type WatchedEvent = WatchedChange | WatchedMark | { readonly kind: 'stale'; readonly endedMs: number };

/** A `put` or a `gone`. It counts as the result of a read that took place between `beganMs` and `endedMs`. */
export interface WatchedChange {
  readonly kind: 'change';
  readonly key: string;
  /** The entry is undefined if the key is gone. */
  readonly entry: { readonly value: string; readonly version: Version } | undefined;
  /** `quorum`, unless a loss of the key has weakened it: see `erasOf`. */
  readonly level: Level;
  /** The time that the last mark before it vouched for, or the beginning of the watch. */
  readonly beganMs: number;
  readonly endedMs: number;
}

export interface WatchedMark {
  readonly kind: 'synced';
  /**
   * The time that the mark names, on the history's clock. A recorder that knows it only roughly gives the
   * earliest possible time.
   */
  readonly vouchedMs: number;
  readonly endedMs: number;
}

export function selects(keys: WatchedKeys, key: string): boolean {
  return 'key' in keys ? key === keys.key : key.startsWith(keys.prefix);
}

export function changesOf({ events }: WatchHistory): WatchedChange[] {
  return events.filter((event) => event.kind === 'change');
}
