import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import type { FaultKind } from '../faults/fault-kinds.js';
import { type DrawOptions, drawPlan } from '../plan/draw-plan.js';
import type { ProfileName } from '../plan/profiles.js';
import { retrace, type RunTrace, runPlan } from './run-plan.js';
import { type RunCheckerName, type RunViolation, violationOf } from './run-violation.js';

export interface SeedOptions extends DrawOptions {
  readonly bug?: DeliberateBug | undefined;
  /** Runs the seed a second time, and checks that the trace is the same. */
  readonly twice: boolean;
}

/** The result of one seed. It is plain data, because it is sent between processes. */
export interface SeedReport {
  readonly seed: number;
  readonly profile: ProfileName;
  readonly nodes: number;
  readonly operations: number;
  readonly checkedReads: number;
  readonly concurrentPairs: number;
  readonly scannedEntries: number;
  /** The number of updates that were answered. */
  readonly updates: number;
  readonly locks: number;
  /** The number of commits on several keys that were applied. */
  readonly commits: number;
  /** The number of `put` and `gone` events. `watchMarks` counts `synced`, and `watchGaps` counts `stale`. */
  readonly watchEvents: number;
  readonly watchMarks: number;
  readonly watchGaps: number;
  /** The number of deletes, or 0 if the run does not purge. */
  readonly deletes: number;
  /** The number of deletes and expired puts that were purged before something replaced them. */
  readonly purged: number;
  /** The number of keys that were evicted. */
  readonly evictions: number;
  /** The number of changes of the members or the replication factor that moved partitions. */
  readonly changes: number;
  /** The number of recoveries by `kv recover`. */
  readonly recoveries: number;
  /** Is 1 if the run rebalanced scattered partitions into groups, and otherwise 0. */
  readonly rebalances: number;
  readonly faultsByKind: Readonly<Partial<Record<FaultKind, number>>>;
  readonly violationsByChecker: Readonly<Partial<Record<RunCheckerName, number>>>;
  /** The first few violations of each checker. */
  readonly violations: readonly RunViolation[];
  readonly traceHash: string;
  /** The number of events, including those of a second run. */
  readonly events: number;
  /** The virtual duration of one run. */
  readonly simulatedMs: number;
  /** The number of clusters (a value's write with its reads) judged on keys used only at LINEARIZABLE. */
  readonly linearizableClusters: number;
  /**
   * The clusters on keys used at QUORUM. `quorumClustersViolating` counts those that are not linearizable.
   */
  readonly quorumClusters: number;
  readonly quorumClustersViolating: number;
}

const violationsTold = 5;

export async function runSeed(seed: number, options: SeedOptions): Promise<SeedReport> {
  const { bug } = options;
  const plan = drawPlan(seed, options);
  const result = await runPlan(plan, { bug });
  const again = options.twice ? await retrace(plan, { bug }) : undefined;
  const violations = [...result.violations, ...differenceOf(result, again)];
  const { operations, checkedReads, concurrentPairs, scannedEntries, updates, locks } = result.figures;
  const { watchEvents, watchMarks, watchGaps } = result.figures;
  return {
    seed,
    profile: plan.profile,
    nodes: plan.cluster.nodes,
    ...{ operations, checkedReads, concurrentPairs, scannedEntries, updates, locks },
    ...{ watchEvents, watchMarks, watchGaps },
    deletes:
      result.history.purges === true
        ? result.history.operations.filter(({ kind }) => kind === 'delete').length
        : 0,
    commits: result.commits,
    purged: result.purged,
    evictions: result.evictions,
    changes: result.changes,
    recoveries: result.recoveries,
    rebalances: result.rebalances,
    faultsByKind: result.faultsByKind,
    violationsByChecker: countByChecker(violations),
    violations: firstOfEach(violations),
    traceHash: result.traceHash,
    events: result.events + (again?.events ?? 0),
    simulatedMs: result.simulatedMs,
    linearizableClusters: result.verdict.linearizable.clusters,
    quorumClusters: result.verdict.quorum.clusters,
    quorumClustersViolating: result.verdict.quorum.violatingClusters,
  };
}

/** Returns the report for a seed whose worker hung or died, so that its counts are lost. */
export function reportOfLostSeed(seed: number, options: DrawOptions, message: string): SeedReport {
  const { profile, cluster } = drawPlan(seed, options);
  return {
    ...{ seed, profile, nodes: cluster.nodes },
    ...{ operations: 0, checkedReads: 0, concurrentPairs: 0, scannedEntries: 0, updates: 0, locks: 0 },
    ...{ watchEvents: 0, watchMarks: 0, watchGaps: 0 },
    ...{ commits: 0, deletes: 0, purged: 0, evictions: 0, changes: 0, recoveries: 0, rebalances: 0 },
    ...{ faultsByKind: {}, traceHash: '', events: 0, simulatedMs: 0 },
    ...{ linearizableClusters: 0, quorumClusters: 0, quorumClustersViolating: 0 },
    violationsByChecker: { watchdog: 1 },
    violations: [violationOf('watchdog', message)],
  };
}

function differenceOf(first: RunTrace, second: RunTrace | undefined): RunViolation[] {
  if (second === undefined || second.traceHash === first.traceHash) return [];
  const message = `the second run differs: ${first.traceHash} after ${first.events} events, then ${second.traceHash} after ${second.events}`;
  return [violationOf('deterministic', message)];
}

function countByChecker(violations: readonly RunViolation[]): Partial<Record<RunCheckerName, number>> {
  const counts: Partial<Record<RunCheckerName, number>> = {};
  for (const { checker } of violations) counts[checker] = (counts[checker] ?? 0) + 1;
  return counts;
}

/** Keeps a few violations per checker, so that one checker's many do not hide another's. */
function firstOfEach(violations: readonly RunViolation[]): RunViolation[] {
  const seen = new Map<RunCheckerName, number>();
  return violations.filter(({ checker }) => {
    const count = (seen.get(checker) ?? 0) + 1;
    seen.set(checker, count);
    return count <= violationsTold;
  });
}
