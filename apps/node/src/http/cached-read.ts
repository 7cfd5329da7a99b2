import { consoleRereadMs } from '../limits.js';
import type { Clock } from '../ports.js';

/** After a slow read the node rests this many times as long as the read took, so that a console takes a small share of a node's time. */
const consoleRestFactor = 4;

/** The result of a costly read that consoles poll. It is read again only on demand, and only after a rest. */
export class CachedRead<Value> {
  /** The result of the latest read that has succeeded. */
  last: Value | undefined;
  readonly #clock: Clock;
  #latest: Promise<Value> | undefined;
  #dueAtMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the latest read, which may be in flight or may have failed. It begins a new one if that is due. */
  current(read: () => Promise<Value>): Promise<Value> {
    const beganAtMs = this.#clock.monotonicMs();
    if (beganAtMs < this.#dueAtMs) return this.#latest!;
    this.#dueAtMs = Infinity;
    this.#latest = read()
      .then((value) => (this.last = value))
      .finally(() => {
        const nowMs = this.#clock.monotonicMs();
        this.#dueAtMs = nowMs + Math.max(consoleRereadMs, consoleRestFactor * (nowMs - beganAtMs));
      });
    return this.#latest;
  }
}
