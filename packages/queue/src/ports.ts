/** A queue takes all that is not deterministic from these ports, so that it can run on virtual time. */
export interface Ports {
  readonly clock: { monotonicMs(): number; nowMs(): number };
  readonly timers: {
    /** Returns a function that cancels the timer. */
    after(delayMs: number, callback: () => void): () => void;
    nextTurn(callback: () => void): void;
  };
  readonly random: { uint32(): number };
}
