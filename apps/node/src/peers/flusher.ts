/**
 * Decides when the request queues of a node send. They all send at the same moment, reads before writes. So every owner gets the
 * operations of one coordinator in the same order, and a read finds the owners equal although its key is being written. Only speed
 * depends on that.
 *
 * An idle node sends as soon as the running code has ended, and a busy one once in each turn of the event loop.
 */
import type { Timers } from '../ports.js';

export interface FlushOrder {
  /** The local replica is asked last, because the requests to the others have further to travel. Default false. */
  readonly isLocal?: boolean | undefined;
  /** Default false. */
  readonly isForReads?: boolean | undefined;
}

/** Other members come before the local replica, and for each of the two, reads come before writes. */
const ranks = 4;

export class Flusher {
  /** The number of batches that the queues have in flight. They keep it up to date. */
  batchesInFlight = 0;
  readonly #timers: Timers;
  #due: { readonly flush: () => void; readonly rank: number }[] = [];

  constructor({ timers }: { readonly timers: Timers }) {
    this.#timers = timers;
  }

  schedule(flush: () => void, { isLocal, isForReads }: FlushOrder): void {
    const rank = (isLocal === true ? 2 : 0) + (isForReads === true ? 0 : 1);
    if (this.#due.push({ flush, rank }) > 1) return;
    if (this.batchesInFlight === 0) void Promise.resolve().then(this.#flushAll);
    else this.#timers.nextTurn(this.#flushAll);
  }

  readonly #flushAll = (): void => {
    const due = this.#due;
    this.#due = [];
    for (let rank = 0; rank < ranks; rank += 1)
      for (const entry of due) if (entry.rank === rank) entry.flush();
  };
}
