import type { Row, SceneReport } from '../scenes/report.js';

/** One figure, as both clients have measured it. */
export interface Measurement {
  /** Names the figure, as in `get during, mean ms`. */
  readonly figure: string;
  readonly today: number;
  readonly other: number;
}

/** A figure in which today's client is clearly worse than the other. */
export interface Difference extends Measurement {
  /** Today's figure divided by the largest tolerated one. It ranks figures that have different units. */
  readonly excess: number;
}

/** A figure may exceed that of the other client by this factor, plus this much in its own unit. */
export interface Tolerance {
  readonly factor: number;
  readonly plus: number;
}

const failureTolerance: Tolerance = { factor: 1.25, plus: 1 };
/** The first pause before a retry is at most 25 ms, so a wider tolerance would hide a change of it. */
const timeTolerance: Tolerance = { factor: 1.3, plus: 5 };
/** Replication causes most of the traffic, so a client that ignores its zone may add only a tenth. */
const trafficTolerance: Tolerance = { factor: 1.05, plus: 50 };

/** Compares two plays of one timing: each kind of call in each phase, and the traffic of the whole play. */
export function differencesOf(today: SceneReport, other: SceneReport): Difference[] {
  const ofRows = today.rows.flatMap((row) => {
    const otherRow = other.rows.find(({ kind, phase }) => kind === row.kind && phase === row.phase);
    return otherRow === undefined ? [] : differencesOfRow(row, otherRow);
  });
  // A client that sends less only because it gives up is not the better one.
  if (failsMore(other.rows, today.rows)) return ofRows;
  const traffic = { figure: 'kB between zones', today: kilobytesOf(today), other: kilobytesOf(other) };
  return [...ofRows, ...ifExceeding(traffic, trafficTolerance)];
}

export function describeDifference({ figure, today, other }: Measurement): string {
  return `${figure}: ${today} today, and ${other} with the other client`;
}

function differencesOfRow(today: Row, other: Row): Difference[] {
  // A client that is quick only because it gives up is not the better one.
  if (failsMore([other], [today])) return [];
  const compare = (unit: string, tolerance: Tolerance, of: (row: Row) => number): Difference[] => {
    const figure = `${today.kind} ${today.phase}, ${unit}`;
    return ifExceeding({ figure, today: of(today), other: of(other) }, tolerance);
  };
  return [
    ...compare('% failed', failureTolerance, (row) => failedPercentOf([row])),
    ...compare('mean ms', timeTolerance, ({ meanMs }) => meanMs),
    ...compare('p99 ms', timeTolerance, ({ p99Ms }) => p99Ms),
  ];
}

function failsMore(rows: readonly Row[], than: readonly Row[]): boolean {
  return exceeds({ today: failedPercentOf(rows), other: failedPercentOf(than) }, failureTolerance);
}

function ifExceeding(measurement: Measurement, tolerance: Tolerance): Difference[] {
  const excess = measurement.today / toleratedBeside(measurement.other, tolerance);
  return excess > 1 ? [{ ...measurement, excess }] : [];
}

export function exceeds({ today, other }: Omit<Measurement, 'figure'>, tolerance: Tolerance): boolean {
  return today > toleratedBeside(other, tolerance);
}

function toleratedBeside(other: number, { factor, plus }: Tolerance): number {
  return factor * other + plus;
}

function failedPercentOf(rows: readonly Row[]): number {
  const total = (column: 'failed' | 'count'): number => rows.reduce((sum, row) => sum + row[column], 0);
  return Math.round((100 * total('failed')) / total('count'));
}

function kilobytesOf({ bytesBetweenZones }: SceneReport): number {
  return Math.round(bytesBetweenZones / 1_000);
}
