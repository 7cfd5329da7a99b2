/** Follows the keys under `live:` with one watch, and knows from them whether the jobs of the queue, and those of each group, may start. */
import { textOf } from '@kv/arguments';

import { cancelPrefix, groupIn, keyFor, limitedKey, pausedKey } from '../stored/lanes.js';
import { type Entry, type Tables, unlessFull } from '../stored/tables.js';
import { Sleeper } from './sleeper.js';

export interface SignalListener {
  /** Takes a change of any other key. The entry of a key that is gone is `undefined`. */
  readonly onChange: (key: string, entry: Entry<unknown> | undefined) => void;
  /** Is called when `closedUntilMs` may have changed for this group. */
  readonly onGroupChange: (group: string) => void;
  readonly onCancel: (jobKey: string) => void;
  /** Is called when a watch has reported all keys for the first time. */
  readonly onSynced: () => void;
  readonly onWatchEnd: () => void;
  readonly wake: () => void;
  readonly report: (error: unknown) => void;
}

/** The keys of the pauses and the limits begin with these. */
const closingKeys = [pausedKey, limitedKey];

const retryMs = 1_000;

/** A wait is rounded up to this, so that the jobs which fail together share one write. */
const limitStepMs = 100;

export class Signals {
  readonly #tables: Tables;
  readonly #listener: SignalListener;
  readonly #controller = new AbortController();
  readonly #pauses: Sleeper;
  /** The values of the pauses and the limits. It is undefined until they are known. */
  #values: ReadonlyMap<string, unknown> | undefined;
  /** This worker's own `RateLimitError` counts before the store has it. These are the ends of the waits, by their keys. */
  readonly #ownLimitsMs = new Map<string, number>();

  constructor(tables: Tables, listener: SignalListener) {
    this.#tables = tables;
    this.#listener = listener;
    this.#pauses = new Sleeper(tables.ports);
    void this.#follow();
  }

  /** Returns the store's time before which no job may start. With a group, it tells only of that group's own pause and limit. */
  closedUntilMs(group?: string): number {
    if (this.#values === undefined) return group === undefined ? Infinity : 0;
    if (this.#values.has(keyFor(pausedKey, group))) return Infinity;
    const key = keyFor(limitedKey, group);
    // A full store refuses the key, so no watch reports its end.
    if (this.#ownLimitsMs.get(key)! <= this.#tables.time.nowMs()) this.#ownLimitsMs.delete(key);
    return Math.max(Number(this.#values.get(key) ?? 0), this.#ownLimitsMs.get(key) ?? 0);
  }

  /** Stops all workers from starting jobs, or those of one group, for this long. */
  async limit(delayMs: number, group: string | undefined): Promise<void> {
    const { live, time } = this.#tables;
    const key = keyFor(limitedKey, group);
    const untilMs = Math.ceil((time.nowMs() + delayMs) / limitStepMs) * limitStepMs;
    if (untilMs <= (this.#ownLimitsMs.get(key) ?? 0)) return;
    this.#ownLimitsMs.set(key, untilMs);
    this.#announce(key);
    await this.#tables
      .transaction(async (tx) => {
        const storedMs = Number((await live.in(tx).get(key)) ?? 0);
        if (storedMs < untilMs) live.in(tx).put(key, untilMs, { ttlMs: Math.ceil(delayMs + retryMs) });
      })
      .catch(unlessFull);
  }

  /** Reads a limit that the watch may not have reported yet. It counts only briefly, because a resume may have ended it meanwhile. */
  async readLimit(group: string | undefined): Promise<void> {
    const { live, options, time } = this.#tables;
    const key = keyFor(limitedKey, group);
    const untilMs = Math.min(
      Number((await live.getEntry(key, options.read))?.value ?? 0),
      time.nowMs() + retryMs,
    );
    if (untilMs <= Math.max(this.closedUntilMs(group), time.nowMs())) return;
    this.#ownLimitsMs.set(key, untilMs);
    this.#announce(key);
  }

  stop(): void {
    this.#pauses.stop();
    this.#controller.abort();
  }

  async #follow(): Promise<void> {
    while (!this.#pauses.isStopped()) {
      try {
        await this.#watch();
      } catch (error) {
        if (this.#pauses.isStopped()) return;
        this.#listener.report(error);
        await this.#read();
      }
      this.#listener.onWatchEnd();
      await this.#pauses.sleep(retryMs);
    }
  }

  async #watch(): Promise<void> {
    const { live, time } = this.#tables;
    const watched = new Map<string, unknown>();
    for await (const event of live.watch({ prefix: '', signal: this.#controller.signal })) {
      if (event.type === 'put') time.observe(event.version);
      if (event.type === 'put' || event.type === 'gone')
        this.#notice(textOf(event.key), event.type === 'put' ? event : undefined, watched);
      else if (this.#values === watched) continue;
      else if (event.type === 'stale') await this.#read();
      else {
        this.#replace(watched);
        this.#listener.onSynced();
      }
    }
  }

  #notice(key: string, entry: Entry<unknown> | undefined, watched: Map<string, unknown>): void {
    if (closingKeys.some((prefix) => key.startsWith(prefix))) {
      if (entry !== undefined) watched.set(key, entry.value);
      else for (const values of [watched, this.#ownLimitsMs]) values.delete(key);
      this.#announce(key);
    } else if (!key.startsWith(cancelPrefix)) this.#listener.onChange(key, entry);
    else if (entry !== undefined) this.#listener.onCancel(key.slice(cancelPrefix.length));
  }

  /** Plain jobs must go on while the nodes refuse a watch, and a pause must still hold. */
  async #read(): Promise<void> {
    const { live, options } = this.#tables;
    const read = (prefix: string) =>
      Array.fromAsync(
        live.entries({ prefix, ...options.read }),
        ([key, value]) => [textOf(key), value] as const,
      );
    try {
      if (!this.#pauses.isStopped())
        this.#replace(new Map((await Promise.all(closingKeys.map(read))).flat()));
    } catch (error) {
      this.#listener.report(error);
    }
  }

  #replace(values: ReadonlyMap<string, unknown>): void {
    const keys = new Set([...(this.#values?.keys() ?? []), ...values.keys()]);
    this.#values = values;
    for (const key of keys) this.#announce(key);
    this.#listener.wake();
  }

  #announce(key: string): void {
    const group = groupIn(key);
    if (group === undefined) this.#listener.wake();
    else this.#listener.onGroupChange(group);
  }
}
