import type { CliIo } from '../io.js';

/** A mark takes several turns of the event loop, and leaves a gap if it is three seconds late. */
const sliceMs = 10;

const neverAborted = new AbortController().signal;

/** Cuts a long loop over a destination's files into slices, between which a continuous backup goes on recording. */
export class Pacer {
  readonly #io: Pick<CliIo, 'nowMs' | 'sleep'>;
  #resumedMs: number;

  constructor(io: Pick<CliIo, 'nowMs' | 'sleep'>) {
    this.#io = io;
    this.#resumedMs = io.nowMs();
  }

  /** A pause is also due after the clock was set back. */
  get isDue(): boolean {
    return Math.abs(this.#io.nowMs() - this.#resumedMs) >= sliceMs;
  }

  async pause(): Promise<void> {
    await this.#io.sleep(0, neverAborted);
    this.#resumedMs = this.#io.nowMs();
  }
}
