import type { FaultKind } from '../faults/fault-kinds.js';
import type { SeedReport } from './run-seed.js';
import type { RunCheckerName } from './run-violation.js';
import { Trace } from '../world/trace.js';

/** The totals of many seeds. The command prints them as its last line. */
export interface Summary {
  readonly seeds: number;
  /** The virtual hours of all seeds together. Second runs do not count. */
  readonly simulatedHours: number;
  readonly operations: number;
  readonly checkedReads: number;
  /** The number of pairs of operations on one key that overlapped in time, with at least one write. */
  readonly concurrentPairs: number;
  /** The number of entries that scans returned. */
  readonly scannedEntries: number;
  /** The number of updates that were answered. `locks` counts the locks that were granted. */
  readonly updates: number;
  readonly locks: number;
  /** The number of commits on several keys that were applied. */
  readonly commits: number;
  /** The number of `put` and `gone` events. `watchMarks` counts `synced`, and `watchGaps` counts `stale`. */
  readonly watchEvents: number;
  readonly watchMarks: number;
  readonly watchGaps: number;
  /** The number of deletes in runs that purge. */
  readonly deletes: number;
  /** The number of deletes and expired puts that were purged before something replaced them. */
  readonly purged: number;
  /** The number of keys that were evicted. */
  readonly evictions: number;
  /** The number of changes of the members or the replication factor that moved partitions. */
  readonly changes: number;
  /** The number of recoveries by `kv recover`. */
  readonly recoveries: number;
  /** The number of runs that rebalanced scattered partitions into groups. */
  readonly rebalances: number;
  readonly faults: number;
  readonly faultKinds: number;
  readonly faultsByKind: Readonly<Partial<Record<FaultKind, number>>>;
  readonly violations: number;
  readonly violationsByChecker: Readonly<Partial<Record<RunCheckerName, number>>>;
  readonly failingSeeds: readonly number[];
  /** The number of clusters (a value's write with its reads) judged on keys used only at LINEARIZABLE. */
  readonly linearizableClusters: number;
  /**
   * The clusters on keys used at QUORUM. `quorumClustersViolating` counts those that are not linearizable.
   */
  readonly quorumClusters: number;
  readonly quorumClustersViolating: number;
  /** The number of events, including those of second runs. */
  readonly events: number;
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
 * The stricter checks apply from this many seeds on. A single seed may have only a few staged faults, and no
 * key that is used only at LINEARIZABLE.
 */
const seedsForAverages = 10;

export function summarise(
  reports: readonly SeedReport[],
  { seconds }: { readonly seconds: number },
): Summary {
  const sorted = [...reports].sort((a, b) => a.seed - b.seed);
  const sum = (of: (report: SeedReport) => number): number =>
    sorted.reduce((total, report) => total + of(report), 0);
  const faultsByKind = addUp(sorted.map((report) => report.faultsByKind));
  const violationsByChecker = addUp(sorted.map((report) => report.violationsByChecker));
  const trace = new Trace({ readable: false });
  for (const { seed, traceHash } of sorted) trace.text(`${seed}:${traceHash}`);
  const events = sum((report) => report.events);
  const figures = {
    seeds: sorted.length,
    simulatedHours: rounded(sum(({ simulatedMs }) => simulatedMs) / 3_600_000, 2),
    operations: sum(({ operations }) => operations),
    checkedReads: sum(({ checkedReads }) => checkedReads),
    concurrentPairs: sum(({ concurrentPairs }) => concurrentPairs),
    scannedEntries: sum(({ scannedEntries }) => scannedEntries),
    updates: sum(({ updates }) => updates),
    locks: sum(({ locks }) => locks),
    commits: sum(({ commits }) => commits),
    watchEvents: sum(({ watchEvents }) => watchEvents),
    watchMarks: sum(({ watchMarks }) => watchMarks),
    watchGaps: sum(({ watchGaps }) => watchGaps),
    deletes: sum(({ deletes }) => deletes),
    purged: sum(({ purged }) => purged),
    evictions: sum(({ evictions }) => evictions),
    changes: sum(({ changes }) => changes),
    recoveries: sum(({ recoveries }) => recoveries),
    rebalances: sum(({ rebalances }) => rebalances),
    faults: total(faultsByKind),
    faultKinds: Object.keys(faultsByKind).length,
    faultsByKind,
    violations: total(violationsByChecker),
    violationsByChecker,
    failingSeeds: sorted.filter(({ violations }) => violations.length > 0).map(({ seed }) => seed),
    linearizableClusters: sum(({ linearizableClusters }) => linearizableClusters),
    quorumClusters: sum(({ quorumClusters }) => quorumClusters),
    quorumClustersViolating: sum(({ quorumClustersViolating }) => quorumClustersViolating),
    events,
    eventsPerSecond: Math.round(events / Math.max(seconds, 0.001)),
    seconds: rounded(seconds, 1),
    traceHash: trace.hash,
  };
  const provesNothing = whyNothing(figures);
  return { ...figures, ...(provesNothing === undefined ? {} : { provesNothing }) };
}

function whyNothing(figures: Omit<Summary, 'provesNothing'>): string | undefined {
  const { seeds, operations, faults, concurrentPairs, checkedReads, linearizableClusters } = figures;
  if (seeds === 0) return 'no seed was run';
  if (operations + figures.commits < seeds * operationsLeast) return `only ${operations} operations`;
  if (checkedReads === 0) return 'no read was answered';
  if (faults < seeds * (seeds >= seedsForAverages ? faultsLeast : 1)) return `only ${faults} faults`;
  if (seeds >= seedsForAverages && linearizableClusters === 0) return 'no register was judged';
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
