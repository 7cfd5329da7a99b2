import { hasCode } from '@kv/errors';
import { createSeededRandom, type SeededRandom } from '@kv/testing';

export interface Target {
  /** The number of cases, unless `--cases` gives another. */
  readonly cases: number;
  /**
   * Makes an input, damages it and gives it to the decoder.
   *
   * @returns whether the decoder took it
   * @throws if the decoder broke its contract
   */
  run(random: SeededRandom): boolean | Promise<boolean>;
}

export interface Tally {
  taken: number;
  refused: number;
  /** Only the first few failures are kept. */
  readonly failures: { readonly seed: number; readonly error: unknown }[];
}

const failuresMax = 3;

/** Each case has a seed of its own, counted up from the first, so that one can be repeated alone. */
export async function fuzz(target: Target, first: number): Promise<Tally> {
  const tally: Tally = { taken: 0, refused: 0, failures: [] };
  for (let seed = first; seed < first + target.cases && tally.failures.length < failuresMax; seed += 1) {
    try {
      tally[(await target.run(createSeededRandom(seed))) ? 'taken' : 'refused'] += 1;
    } catch (error) {
      tally.failures.push({ seed, error });
    }
  }
  return tally;
}

/** Returns undefined if the decoder refuses the input as it promises to, and rethrows any other error. */
export function unlessRefused<T>(decode: () => T, isRefusal = isInvalidArgument): T | undefined {
  try {
    return decode();
  } catch (error) {
    if (isRefusal(error)) return undefined;
    throw error;
  }
}

const isInvalidArgument = (error: unknown): boolean => hasCode(error, 'invalid-argument');
