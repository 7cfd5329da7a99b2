import { hasCode } from '@kv/errors';

import { type Tables, textOf } from '../stored/tables.js';

export const heartbeatMs = 5_000;

/** The living workers of a queue. They share its jobs by rendezvous hashing, so that they seldom claim the same one. */
export class Roster {
  readonly #tables: Tables;
  readonly #name: string;
  readonly #hash: number;
  #hashesOfOthers: number[] = [];
  #beats = 0;
  /** The workers with these beats have not shown that they live. */
  #firstBeats: Map<string, number> | undefined;
  #latenciesMs = [0];

  /**
   * @param keepsOrder A worker that replaces a crashed one must not leave it a share of the jobs. So it counts the workers that
   * it finds at its start only after their next beat.
   */
  constructor(tables: Tables, { keepsOrder }: { readonly keepsOrder: boolean }) {
    this.#firstBeats = keepsOrder ? undefined : new Map();
    this.#tables = tables;
    this.#name = tables.unique();
    this.#hash = hashOf(this.#name);
  }

  /** The number of workers, including this one. */
  get size(): number {
    return this.#hashesOfOthers.length + 1;
  }

  /** The time that this worker needs for a write and a read. One slow heartbeat does not change it. */
  get latencyMs(): number {
    return Math.min(...this.#latenciesMs);
  }

  /** Keeps this worker in the roster, and learns of the others. */
  async heartbeat(): Promise<void> {
    const { workers, options, ports, time } = this.#tables;
    const sentMs = ports.clock.monotonicMs();
    try {
      const written = await workers.put(this.#name, (this.#beats += 1), {
        ttlMs: 3 * heartbeatMs,
        ...options.write,
      });
      time.observe(written?.version);
    } catch (error) {
      // A full store needs its workers most.
      if (!hasCode(error, 'memory-full')) throw error;
    }
    const beats = await Array.fromAsync(
      workers.entries(options.read),
      ([name, beat]) => [textOf(name), beat] as const,
    );
    const firstBeats = (this.#firstBeats ??= new Map(beats));
    const living = beats.filter(([name, beat]) => name !== this.#name && beat !== firstBeats.get(name));
    this.#hashesOfOthers = living.map(([name]) => hashOf(name));
    this.#latenciesMs = [ports.clock.monotonicMs() - sentMs, this.#latenciesMs[0]!];
  }

  /** Never rejects, because the entry expires anyway. */
  async leave(): Promise<void> {
    await this.#tables.workers.delete(this.#name, this.#tables.options.write).catch(() => undefined);
  }

  /** Returns how many other workers come before this one for the job with this key. */
  rankFor(key: string): number {
    if (this.size === 1) return 0;
    const hash = hashOf(key);
    const own = mix(hash ^ this.#hash);
    let rank = 0;
    for (const other of this.#hashesOfOthers) if (mix(hash ^ other) > own) rank += 1;
    return rank;
  }
}

/** This is FNV-1a. The ring's xxHash would have to be loaded asynchronously. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1)
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return mix(hash);
}

/** This is the finalizer of MurmurHash3, in which each bit of the input changes half of the result. */
function mix(input: number): number {
  let hash = Math.imul(input ^ (input >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
