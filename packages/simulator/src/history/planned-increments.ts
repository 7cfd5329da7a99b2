/** The increments that the commits of a run make. They are shared by all clients, because no two may add the same amount to a counter. */
import type { SeededRandom } from '@kv/testing';
import type { SerialWrite } from '@kv/testing/checkers';

/** Each increment has a bit of its own, so a counter of 64 bits makes way for another key after this many. */
const incrementsPerCounter = 62;

export class PlannedIncrements {
  /** A counter that is known to be above 0, so that adding the largest amount must overflow. */
  positiveKey: string | undefined = undefined;
  readonly #counts = new Map<string, number>();

  /** Returns the increments of a commit that has other writes too. Most have none. */
  draw(random: SeededRandom): SerialWrite[] {
    return ['a', 'b'].filter(() => random.float() < 0.15).map((counter) => this.next(counter));
  }

  next(counter = 'a'): SerialWrite {
    const count = this.#counts.get(counter) ?? 0;
    this.#counts.set(counter, count + 1);
    const key = `serial-sum-${counter}${Math.floor(count / incrementsPerCounter)}`;
    return { key, by: 1n << BigInt(count % incrementsPerCounter), value: undefined, ttlMs: 0 };
  }
}
