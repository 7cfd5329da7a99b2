/** Follows the keys under `live:` with one watch, and knows from them whether jobs may start. */
import { textOf } from '@kv/arguments';

import { cancelPrefix, limitedKey, pausedKey } from '../stored/lanes.js';
import { type Tables, unlessFull } from '../stored/tables.js';
import { Sleeper } from './sleeper.js';

export interface SignalListener {
  /** Takes a change of a mark or a slot. The value of a key that is gone is `undefined`. */
  readonly onChange: (key: string, value: unknown) => void;
  readonly onCancel: (jobKey: string) => void;
  /** Is called when a watch has reported all keys for the first time. */
  readonly onSynced: () => void;
  readonly onWatchEnd: () => void;
  readonly wake: () => void;
  readonly report: (error: unknown) => void;
}

const retryMs = 1_000;

/** A wait is rounded up to this, so that the jobs which fail together share one write. */
const limitStepMs = 100;

export class Signals {
  readonly #tables: Tables;
  readonly #listener: SignalListener;
  readonly #controller = new AbortController();
  readonly #pauses: Sleeper;
  /** The values of the pause and the limit. It is undefined until they are known. */
  #values: ReadonlyMap<string, unknown> | undefined;
  /** This worker's own `RateLimitError` counts before the store has it. */
  #ownLimitMs = 0;

  constructor(tables: Tables, listener: SignalListener) {
    this.#tables = tables;
    this.#listener = listener;
    this.#pauses = new Sleeper(tables.ports);
    void this.#follow();
  }

  /** No job may start before this time of the store. */
  get closedUntilMs(): number {
    if (this.#values === undefined || this.#values.get(pausedKey) !== undefined) return Infinity;
    return Math.max(Number(this.#values.get(limitedKey) ?? 0), this.#ownLimitMs);
  }

  /** Stops all workers from starting jobs for this long. */
  async limit(delayMs: number): Promise<void> {
    const { live, time } = this.#tables;
    const untilMs = Math.ceil((time.nowMs() + delayMs) / limitStepMs) * limitStepMs;
    if (untilMs <= this.#ownLimitMs) return;
    this.#ownLimitMs = untilMs;
    await this.#tables
      .transaction(async (tx) => {
        const storedMs = Number((await live.in(tx).get(limitedKey)) ?? 0);
        if (storedMs < untilMs) live.in(tx).put(limitedKey, untilMs, { ttlMs: Math.ceil(delayMs + retryMs) });
      })
      .catch(unlessFull);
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
        this.#notice(textOf(event.key), event.type === 'put' ? event.value : undefined, watched);
      else if (this.#values === watched) continue;
      else if (event.type === 'stale') await this.#read();
      else {
        this.#values = watched;
        this.#listener.onSynced();
        this.#listener.wake();
      }
    }
  }

  #notice(key: string, value: unknown, watched: Map<string, unknown>): void {
    if (key === pausedKey || key === limitedKey) {
      watched.set(key, value);
      if (key === limitedKey && value === undefined) this.#ownLimitMs = 0;
      this.#listener.wake();
    } else if (!key.startsWith(cancelPrefix)) this.#listener.onChange(key, value);
    else if (value !== undefined) this.#listener.onCancel(key.slice(cancelPrefix.length));
  }

  /** Plain jobs must go on while the nodes refuse a watch, and a pause must still hold. */
  async #read(): Promise<void> {
    const { live, options } = this.#tables;
    const read = async (key: string) => [key, (await live.getEntry(key, options.read))?.value] as const;
    try {
      if (!this.#pauses.isStopped())
        this.#values = new Map(await Promise.all([pausedKey, limitedKey].map(read)));
      this.#listener.wake();
    } catch (error) {
      this.#listener.report(error);
    }
  }
}
