import { consoleRereadMs } from '../limits.js';
import type { Clock } from '../ports.js';

/** After a slow read the node rests this many times as long as the read took, so that a console takes a small share of a node's time. */
const consoleRestFactor = 4;

/** After a read that has found nothing, the node rests this many times as long instead. */
const emptyRestFactor = 50;

const restMsMax = 60_000;

/** The result of a costly read that consoles poll. It is read again only on demand, and only after a rest. */
export class CachedRead<Value> {
  /** The result of the latest read that has succeeded. */
  last: Value | undefined;
  readonly #clock: Clock;
  readonly #isEmpty: (value: Value) => boolean;
  #latest: Promise<Value> | undefined;
  #dueAtMs = -Infinity;

  constructor(clock: Clock, isEmpty: (value: Value) => boolean = () => false) {
    this.#clock = clock;
    this.#isEmpty = isEmpty;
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
        const factor = this.last && this.#isEmpty(this.last) ? emptyRestFactor : consoleRestFactor;
        this.#dueAtMs = nowMs + Math.max(consoleRereadMs, Math.min(factor * (nowMs - beganAtMs), restMsMax));
      });
    return this.#latest;
  }
}
