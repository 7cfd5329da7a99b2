import type { FaultKind } from '../faults/fault-kinds.js';
import { type Counts, sumOfCounts } from './counts.js';
import type { SeedReport } from './run-seed.js';
import type { RunCheckerName } from './run-violation.js';
import { profiles } from '../plan/profiles.js';
import { Trace } from '../world/trace.js';

/** The totals of many seeds. The command prints them as its last line. */
export interface Summary extends Counts {
  readonly seeds: number;
  /** The virtual hours of all seeds together. Second runs do not count. */
  readonly simulatedHours: number;
  readonly faults: number;
  readonly faultKinds: number;
  readonly faultsByKind: Readonly<Partial<Record<FaultKind, number>>>;
  readonly violations: number;
  readonly violationsByChecker: Readonly<Partial<Record<RunCheckerName, number>>>;
  readonly failingSeeds: readonly number[];
  readonly eventsPerSecond: number;
  readonly seconds: number;
  /** One hash over the traces of all seeds, in the order of the seeds. */
  readonly traceHash: string;
  /** The reason why the run covered too little to prove anything. It is absent if the run covered enough. */
  readonly provesNothing?: string | undefined;
}

/** A run proves nothing if its seeds stay below these numbers on average. */
const operationsLeast = 200;
const faultsLeast = 5;
const pairsLeast = 10;
/**
 * The stricter checks apply from this many profiles on. A single profile may have only a few staged faults, and no
 * key that is used only at LINEARIZABLE.
 */
const profilesForAverages = 10;

export function summarise(
  reports: readonly SeedReport[],
  { seconds }: { readonly seconds: number },
): Summary {
  const sorted = [...reports].sort((a, b) => a.seed - b.seed);
  const counts = sumOfCounts(sorted);
  const faultsByKind = addUp(sorted.map((report) => report.faultsByKind));
  const violationsByChecker = addUp(sorted.map((report) => report.violationsByChecker));
  const trace = new Trace({ readable: false });
  for (const { seed, traceHash } of sorted) trace.text(`${seed}:${traceHash}`);
  const figures = {
    seeds: sorted.length,
    simulatedHours: rounded(sorted.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0) / 3_600_000, 2),
    ...counts,
    faults: total(faultsByKind),
    faultKinds: Object.keys(faultsByKind).length,
    faultsByKind,
    violations: total(violationsByChecker),
    violationsByChecker,
    failingSeeds: sorted.filter(({ violations }) => violations.length > 0).map(({ seed }) => seed),
    eventsPerSecond: Math.round(counts.events / Math.max(seconds, 0.001)),
    seconds: rounded(seconds, 1),
    traceHash: trace.hash,
  };
  // A run of overload has neither faults nor a history, so it owes nothing to the averages.
  const seeds = reports.filter(({ profile }) => !('overload' in profiles[profile])).length;
  if (seeds === 0 && reports.length > 0) return figures;
  const provesNothing = whyNothing(
    { ...figures, seeds },
    new Set(reports.map(({ profile }) => profile)).size >= profilesForAverages,
  );
  return { ...figures, ...(provesNothing === undefined ? {} : { provesNothing }) };
}

function whyNothing(figures: Omit<Summary, 'provesNothing'>, isBroad: boolean): string | undefined {
  const { seeds, operations, faults, concurrentPairs, checkedReads, linearizableClusters } = figures;
  if (seeds === 0) return 'no seed was run';
  if (operations + figures.commits < seeds * operationsLeast) return `only ${operations} operations`;
  if (checkedReads === 0) return 'no read was answered';
  if (faults < seeds * (isBroad ? faultsLeast : 1)) return `only ${faults} faults`;
  if (isBroad && linearizableClusters === 0) return 'no register was judged';
  if (concurrentPairs + figures.commits < seeds * pairsLeast)
    return `only ${concurrentPairs} concurrent pairs`;
  return undefined;
}

function addUp<Name extends string>(
  tables: readonly Readonly<Partial<Record<Name, number>>>[],
): Partial<Record<Name, number>> {
  const sums: Partial<Record<Name, number>> = {};
  for (const table of tables) {
    for (const [name, count] of Object.entries(table) as [Name, number][]) {
      sums[name] = (sums[name] ?? 0) + count;
    }
  }
  return sums;
}

function total(table: Readonly<Partial<Record<string, number>>>): number {
  return Object.values(table).reduce<number>((sum, count) => sum + (count ?? 0), 0);
}

function rounded(value: number, digits: number): number {
  return Number(value.toFixed(digits));
}
