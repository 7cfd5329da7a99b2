import type { ConsistencyLevel } from '@kv/proto';

import { timestampWindowMs } from '../../limits.js';

/** A latency within the range moves both of its ends by this share. */
const gain = 1 / 8;

/** The range in which the latencies of one kind of operation have lately been. */
export class Latency {
  shortMs = 0;
  /** It begins at the longest round trip that the store supports. */
  longMs = timestampWindowMs;
  isKnown = false;

  /** The range at most doubles, so that a few slow answers of one node do not pass for the usual latency. */
  observe(latencyMs: number): void {
    if (!this.isKnown) this.shortMs = this.longMs = latencyMs;
    this.isKnown = true;
    const boundedMs = Math.min(latencyMs, 2 * this.longMs + 1);
    this.shortMs = Math.min(boundedMs, this.shortMs + (boundedMs - this.shortMs) * gain);
    this.longMs = Math.max(boundedMs, this.longMs + (boundedMs - this.longMs) * gain);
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
