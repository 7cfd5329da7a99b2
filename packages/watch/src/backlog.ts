import type { StoredEvent } from './events.js';
import { type KeyName, keyNamed, nameOf } from './key-name.js';
import { backlogEntryOverheadBytes } from './limits.js';
import type { WatchedCopy, WatchedEntry, WatchPage } from './watched-copy.js';

/** The value is kept like a key's name. A view would keep its whole message in memory, and a buffer of its own is slow to make. */
type Change = (Pick<WatchedEntry, 'version' | 'expiresAtMs'> & { readonly value: string }) | 'gone';

/**
 * The changes that one call of a watch has received, and that its reader has not taken yet. A newer state of a key replaces the older
 * one, so a slow reader skips states (protocol rule *Watch limits*).
 *
 * The reader takes them in rounds: first the keys that waited when the round began, and then the latest mark that had arrived by then.
 * So no mark passes a change that arrived before it, and keys that never stop changing hold up neither other keys nor marks.
 */
export class Backlog {
  bytes = 0;
  readonly #copy: WatchedCopy;
  readonly #changes = new Map<KeyName, Change>();
  /** The current round. Its next key is the last element, and a `markMs` of 0 means that it has no mark. */
  #round = { keys: [] as KeyName[], markMs: 0 };
  #nextMarkMs = 0;

  /** @param copy It learns of a change only when the reader takes it, so a backlog can be dropped at any time. */
  constructor(copy: WatchedCopy) {
    this.#copy = copy;
  }

  get isEmpty(): boolean {
    return this.#changes.size === 0 && this.#round.markMs === 0 && this.#nextMarkMs === 0;
  }

  add({ entries, gone, syncedAtMs }: WatchPage): void {
    for (const { key, value, version, expiresAtMs } of entries)
      this.#replace(nameOf(key), { value: nameOf(value), version, expiresAtMs });
    for (const key of gone) this.#replace(nameOf(key), this.#copy.has(key) ? 'gone' : undefined);
    if (syncedAtMs !== 0) this.#nextMarkMs = syncedAtMs;
  }

  /** Removes the next change or mark, and returns its events. There are none if the reader knows that state already. */
  take(): StoredEvent[] {
    if (this.#round.keys.length === 0 && this.#round.markMs === 0) this.#beginRound();
    const name = this.#round.keys.pop();
    if (name !== undefined) return this.#takeChange(name);
    const syncedAtMs = this.#round.markMs;
    this.#round.markMs = 0;
    return this.#copy.eventsOf({ entries: [], gone: [], syncedAtMs });
  }

  clear(): void {
    this.#changes.clear();
    this.#round = { keys: [], markMs: 0 };
    this.#nextMarkMs = 0;
    this.bytes = 0;
  }

  #beginRound(): void {
    this.#round = { keys: [...this.#changes.keys()].reverse(), markMs: this.#nextMarkMs };
    this.#nextMarkMs = 0;
  }

  #takeChange(name: KeyName): StoredEvent[] {
    const change = this.#changes.get(name);
    if (change === undefined) return [];
    this.#replace(name, undefined);
    const key = keyNamed(name);
    if (change === 'gone') return this.#copy.eventsOf({ entries: [], gone: [key], syncedAtMs: 0 });
    const { value, version, expiresAtMs } = change;
    return this.#copy.eventsOf({
      entries: [{ key, value: keyNamed(value), version, expiresAtMs }],
      gone: [],
      syncedAtMs: 0,
    });
  }

  #replace(name: KeyName, next: Change | undefined): void {
    this.bytes += bytesOf(name, next) - bytesOf(name, this.#changes.get(name));
    if (next === undefined) this.#changes.delete(name);
    else this.#changes.set(name, next);
  }
}

function bytesOf(name: KeyName, change: Change | undefined): number {
  if (change === undefined) return 0;
  return name.length + (change === 'gone' ? 0 : change.value.length) + backlogEntryOverheadBytes;
}
