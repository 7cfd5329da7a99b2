import type { WatchedChange, WatchedEvent, WatchHistory } from './watch-history.js';

export type WatchStart = Pick<WatchHistory, 'client' | 'keys'>;

/** Each event is recorded at the moment at which the application gets it. */
export interface RecordedWatch {
  /** Records a change. The entry is undefined if the key is gone. */
  changed(key: string, entry: WatchedChange['entry']): void;
  /** See `WatchedMark.vouchedMs`. */
  synced(vouchedMs: number): void;
  stale(): void;
  /** See `WatchHistory.lastsToEnd`. */
  lastedToEnd(): void;
}

/** The part of a history recorder that keeps watches. */
export class WatchRecorder {
  readonly #watches: WatchHistory[] = [];
  readonly #moment: () => number;

  constructor(moment: () => number) {
    this.#moment = moment;
  }

  /** Returns copies of the watches, which later events do not change. */
  get watches(): WatchHistory[] {
    return this.#watches.map((watch) => ({ ...watch, events: [...watch.events] }));
  }

  watch(start: WatchStart): RecordedWatch {
    const events: WatchedEvent[] = [];
    let beganMs = this.#moment();
    const watch = { ...start, id: this.#watches.length, beganMs, events, lastsToEnd: false };
    this.#watches.push(watch);
    return {
      changed: (key, entry) =>
        void events.push({ kind: 'change', key, entry, level: 'quorum', beganMs, endedMs: this.#moment() }),
      synced: (vouchedMs) => {
        const endedMs = this.#moment();
        beganMs = Math.max(beganMs, Math.min(vouchedMs, endedMs));
        events.push({ kind: 'synced', vouchedMs, endedMs });
      },
      stale: () => void events.push({ kind: 'stale', endedMs: this.#moment() }),
      lastedToEnd: () => void (watch.lastsToEnd = true),
    };
  }
}
