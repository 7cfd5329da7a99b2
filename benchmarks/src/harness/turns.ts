/** A machine's speed changes from second to second, so the sides of a comparison are measured in short turns. */

/** Measures every side once in each round. Returns the results by side, and then by round. */
export async function inTurns<Result>(
  sides: readonly (() => Promise<Result> | Result)[],
  rounds: number,
): Promise<Result[][]> {
  const results = sides.map((): Result[] => []);
  for (let round = 0; round < rounds; round += 1) {
    for (const index of orderOfRound(sides.length, round)) results[index]!.push(await sides[index]!());
  }
  return results;
}

/** Returns the indexes of the sides in the order of one round. Each round begins with the next side. */
export function orderOfRound(sideCount: number, round: number): number[] {
  return Array.from({ length: sideCount }, (_, turn) => (turn + round) % sideCount);
}
