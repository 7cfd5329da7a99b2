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
  const measure = ({ operation, inFlight }: Side, forMs: number): Promise<number> =>
    rateOf(operation, { inFlight, forMs });
  for (const side of sides) await measure(side, warmUpMs);
  const [first, second] = await inTurns(
    sides.map((side) => () => measure(side, turnMs)),
    turns,
  );
  printRatio(title, [first!, second!]);
}
