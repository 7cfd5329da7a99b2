import type { Row, SceneReport } from '../scenes/report.js';

/** A figure in which today's client is clearly worse than the other. */
export interface Difference {
  /** Names the figure, as in `get during, mean ms`. */
  readonly figure: string;
  readonly today: number;
  readonly other: number;
}

const timeTolerance = { factor: 1.5, plusMs: 20 };
const failureTolerance = { factor: 1.25, plusPercent: 1 };

/** Compares two plays of one timing, for each kind of call and each phase. */
export function differencesOf(today: SceneReport, other: SceneReport): Difference[] {
  return today.rows.flatMap((row) => {
    const { kind, phase } = row;
    const otherRow = other.rows.find((each) => each.kind === kind && each.phase === phase);
    if (otherRow === undefined) return [];
    const differences: Difference[] = [];
    const add = (unit: string, of: (row: Row) => number): void =>
      void differences.push({ figure: `${kind} ${phase}, ${unit}`, today: of(row), other: of(otherRow) });
    if (failsMore(row, otherRow)) add('% failed', failedPercentOf);
    // A client that is quick only because it gives up is not the better one.
    if (takesLonger(row, otherRow) && !failsMore(otherRow, row)) add('mean ms', ({ meanMs }) => meanMs);
    return differences;
  });
}

function failsMore(row: Row, than: Row): boolean {
  const { factor, plusPercent } = failureTolerance;
  return failedPercentOf(row) > factor * failedPercentOf(than) + plusPercent;
}

function takesLonger(row: Row, than: Row): boolean {
  return row.meanMs > timeTolerance.factor * than.meanMs + timeTolerance.plusMs;
}

function failedPercentOf({ failed, count }: Row): number {
  return Math.round((100 * failed) / count);
}
