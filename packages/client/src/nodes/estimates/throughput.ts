/** Measures the most that one direction of a line has carried. All times are by the monotonic clock. */
export class Throughput {
  /** The line is at least this fast, or was at some time since the last `reset`. */
  bytesPerMsMax = 0;
  #sinceMs = 0;
  #bytes = 0;

  /** Begins a new average, so that an idle time does not lower it. */
  resume(nowMs: number): void {
    this.#sinceMs = nowMs;
    this.#bytes = 0;
  }

  reset(nowMs: number): void {
    this.resume(nowMs);
    this.bytesPerMsMax = 0;
  }

  /** The bytes of an earlier request may have crossed before the average began, so they do not count. */
  add(bytes: number, sentAtMs: number, nowMs: number): void {
    if (sentAtMs < this.#sinceMs) return;
    this.#bytes += bytes;
    this.bytesPerMsMax = Math.max(this.bytesPerMsMax, this.#bytes / Math.max(1, nowMs - this.#sinceMs));
  }
}
