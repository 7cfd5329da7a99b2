import { manyBytesMax, manyShareFirst, manyShareMin, manySlowMs, manyUnderWayMax } from '../limits.js';

/** A number of operations in flight, and their bytes. */
export interface Load {
  readonly operations: number;
  readonly bytes: number;
}

/**
 * Limits what `getMany`, `putMany` and `deleteMany` keep in flight to what the nodes answer quickly. More operations would finish
 * no sooner, and might miss their deadlines.
 */
export class Pace {
  readonly #clientMax: Load;
  /** The share of `manyUnderWayMax` and `manyBytesMax` that one call may use now. */
  #share = manyShareFirst;
  #changedAtMs = -Infinity;

  constructor(clientMax: Load) {
    this.#clientMax = clientMax;
  }

  /** Returns whether a call may begin another operation. `own` is the load of that call, and `all` that of the whole client. */
  hasRoomBeside(own: Load, all: Load): boolean {
    // Half of the client's bounds is left to other operations.
    const operationsMax = this.#clientMax.operations / 2;
    const bytesMax = Math.min(manyBytesMax, this.#clientMax.bytes / 2) * this.#share;
    return (
      own.operations < manyUnderWayMax * this.#share &&
      all.operations < operationsMax &&
      // A call with small values continues even while other calls have large ones in flight.
      (all.bytes < bytesMax || own.bytes < bytesMax / 16)
    );
  }

  /** Adapts the share to the latency of an operation that has ended. */
  observe(beganAtMs: number, nowMs: number): void {
    // An operation that began before the share last changed says nothing about the new share.
    if (beganAtMs < this.#changedAtMs) return;
    const tookMs = nowMs - beganAtMs;
    const share = this.#share;
    if (tookMs > manySlowMs) this.#share = Math.max(manyShareMin, share / 2);
    else if (tookMs < manySlowMs / 2) this.#share = Math.min(1, share * 2);
    if (this.#share !== share) this.#changedAtMs = nowMs;
  }
}
