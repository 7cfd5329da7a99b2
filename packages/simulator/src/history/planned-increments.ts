/** The increments that the commits of a run make. They are shared by all clients, because no two may add the same amount to a counter. */
import type { SeededRandom } from '@kv/testing';
import type { SerialWrite } from '@kv/testing/checkers';

/** Each increment has a bit of its own, so a counter of 64 bits makes way for another key after this many. */
const incrementsPerCounter = 62;

const shareByCounter = { a: 0.3, b: 0.15 };

export class PlannedIncrements {
  /** A counter that is known to be above 0, so that adding the largest amount must overflow. */
  positiveKey: string | undefined = undefined;
  readonly #counts = new Map<string, number>();

  /** Returns the increments of one commit. Most commits have none. */
  draw(random: SeededRandom): SerialWrite[] {
    const counters = Object.entries(shareByCounter).filter(([, share]) => random.float() < share);
    return counters.map(([counter]) => {
      const count = this.#counts.get(counter) ?? 0;
      this.#counts.set(counter, count + 1);
      const key = `serial-sum-${counter}${Math.floor(count / incrementsPerCounter)}`;
      return { key, by: 1n << BigInt(count % incrementsPerCounter), value: undefined, ttlMs: 0 };
    });
  }
}
