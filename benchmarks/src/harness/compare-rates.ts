import { rateOf } from './loops.js';
import { printRatio } from './output.js';
import { inTurns } from './turns.js';

interface Side {
  readonly operation: (number: number) => Promise<unknown>;
  readonly inFlight: number;
}

const warmUpMs = 4_000;

/** Prints the rate of the first closed loop divided by that of the second. */
export async function compareRates(
  title: string,
  sides: readonly [Side, Side],
  turns: number,
  turnMs = 500,
): Promise<void> {
  const runs = sides.map(
    ({ operation, inFlight }) =>
      () =>
        rateOf(operation, { inFlight, forMs: turnMs }),
  );
  // The sides also warm up in turns. One that had been idle while the other did would be measured as slower.
  await inTurns(runs, Math.ceil(warmUpMs / turnMs));
  const [first, second] = await inTurns(runs, turns);
  printRatio(title, [first!, second!]);
}
