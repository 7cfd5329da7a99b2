/** Writers whose keys show whether a read is of one instant. Each writes 1, 2, 3 and so on round a ring of keys, one write after the other. */
import type { KvClient } from '@kv/client';

export type WriterKind = 'put' | 'quorum-put' | 'increment' | 'commit';

export const allKinds: readonly WriterKind[] = ['put', 'quorum-put', 'increment', 'commit'];

const lifetime = { ttlMs: 600_000 };

interface Ring {
  readonly kind: WriterKind;
  readonly client: KvClient;
  readonly keys: readonly string[];
  /** The last number that was acknowledged. */
  done: number;
}

export class RingWriters {
  readonly keys: readonly string[];
  writes = 0;
  readonly #rings: readonly Ring[];
  #loops: Promise<void>[] = [];
  #isStopped = false;

  constructor(client: () => KvClient, kinds: readonly WriterKind[], ringKeys: number) {
    this.#rings = kinds.map((kind, ring) => {
      const keys = Array.from({ length: ringKeys }, (_, index) => `ring${ring}:${index}`);
      return { kind, client: client(), keys, done: ringKeys - 1 };
    });
    this.keys = this.#rings.flatMap(({ keys }) => keys);
  }

  async start(): Promise<this> {
    for (const { kind, client, keys, done } of this.#rings)
      await client.putMany(
        keys.map((key, index) => [key, String(kind === 'commit' ? done : index)] as const),
        lifetime,
      );
    this.#loops = this.#rings.map((ring) => this.#loop(ring));
    // `stop` reports a failure.
    void Promise.allSettled(this.#loops);
    return this;
  }

  /** Rejects if a write has failed. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  /** @throws Error if the values that `read` returns for the keys are torn or stale */
  async check(read: (keys: readonly string[]) => Promise<readonly (string | undefined)[]>): Promise<void> {
    const least = this.#rings.map(({ done }) => done);
    const values = (await read(this.keys)).map(Number);
    for (const [index, { kind, keys }] of this.#rings.entries()) {
      const ring = values.splice(0, keys.length);
      const [low, high] = [Math.min(...ring), Math.max(...ring)];
      if (high - low !== (kind === 'commit' ? 0 : keys.length - 1)) throw new Error(`torn: ${ring.join()}`);
      if (high < least[index]!) throw new Error(`stale: ${high} after ${least[index]}`);
    }
  }

  async #loop(ring: Ring): Promise<void> {
    const { kind, client, keys } = ring;
    while (!this.#isStopped) {
      const value = String(ring.done + 1);
      const key = keys[(ring.done + 1) % keys.length]!;
      if (kind === 'increment') await client.increment(key, keys.length);
      else if (kind === 'commit')
        await client.commit({ writes: keys.map((each) => ({ type: 'put', key: each, value, ...lifetime })) });
      else
        await client.put(key, value, {
          ...lifetime,
          consistency: kind === 'put' ? 'linearizable' : 'quorum',
        });
      ring.done += 1;
      this.writes += 1;
    }
  }
}

export function atomically(client: KvClient) {
  return async (keys: readonly string[]) => (await client.getAtomic(keys)).map((entry) => entry?.value);
}

export function inTransaction(client: KvClient) {
  return (keys: readonly string[]) => client.transaction((tx) => Promise.all(keys.map((key) => tx.get(key))));
}
