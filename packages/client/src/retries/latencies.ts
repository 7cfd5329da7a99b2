import type { ConsistencyLevel } from '@kv/proto';

import { timestampWindowMs } from '../limits.js';

/** Each latency moves an estimate by this share, unless it lies beyond it. So one outlier is forgotten within some twenty operations. */
const gain = 1 / 8;

/** The range in which the latencies of one kind of operation have lately been. */
export class Latency {
  shortMs = 0;
  /** It begins at the longest round trip that the store supports. */
  longMs = timestampWindowMs;
  #isKnown = false;

  observe(latencyMs: number): void {
    const share = this.#isKnown ? gain : 1;
    this.#isKnown = true;
    this.shortMs = Math.min(latencyMs, this.shortMs + (latencyMs - this.shortMs) * share);
    this.longMs = Math.max(latencyMs, this.longMs + (latencyMs - this.longMs) * share);
  }

  /** Notes that an operation has failed, and that this time was too short for its first attempt. */
  observeTimeout(attemptMs: number): void {
    this.longMs = Math.max(attemptMs, this.longMs);
  }
}

/** Kinds are kept apart, because a put waits for disks and a get does not, and a get at ONE waits for no other node. */
export class Latencies {
  readonly #byName = new Map<string, (Latency | undefined)[]>();

  of({ name, consistency }: { readonly name: string; readonly consistency: ConsistencyLevel }): Latency {
    let byLevel = this.#byName.get(name);
    if (byLevel === undefined) this.#byName.set(name, (byLevel = []));
    return (byLevel[consistency] ??= new Latency());
  }
}
