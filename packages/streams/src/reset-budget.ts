/** nghttp2 forgives a connection so many resets a second. */
const forgivenPerSecond = 33;

/**
 * An upper bound on the resets that nghttp2 may hold against one connection. It takes a client that resets a thousand streams for an
 * attacker, and ends the connection under all its other calls. It also counts the resets of finished streams, which Node does not report.
 */
export class ResetBudget {
  #openCalls = 0;
  #resets = 0;
  #forgivenAtMs = 0;

  /** Returns how many resets there may be now, if every open call is cancelled in one packet. */
  callBegan(nowMs: number): number {
    this.#forgive(nowMs);
    this.#openCalls += 1;
    return this.#openCalls + this.#resets;
  }

  callEnded(nowMs: number, { mayBeReset }: { readonly mayBeReset: boolean }): void {
    this.#forgive(nowMs);
    this.#openCalls -= 1;
    if (mayBeReset) this.#resets += 1;
  }

  #forgive(nowMs: number): void {
    this.#resets = Math.max(0, this.#resets - ((nowMs - this.#forgivenAtMs) / 1_000) * forgivenPerSecond);
    this.#forgivenAtMs = nowMs;
  }
}

/** With this header a caller says that it never resets a finished call, except for a few that it counts itself. */
export const countsResetsHeader = 'kv-counts-resets';
