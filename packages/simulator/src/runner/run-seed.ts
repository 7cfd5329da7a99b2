import type { DeliberateBug } from '../bugs/deliberate-bug.js';
import type { FaultKind } from '../faults/fault-kinds.js';
import { type DrawOptions, drawPlan } from '../plan/draw-plan.js';
import type { ProfileName } from '../plan/profiles.js';
import { type Counts, noCounts, sumOfCounts } from './counts.js';
import { retrace, type RunTrace, runPlan } from './run-plan.js';
import { type RunCheckerName, type RunViolation, violationOf } from './run-violation.js';

export interface SeedOptions extends DrawOptions {
  readonly bug?: DeliberateBug | undefined;
  /** Runs the seed a second time, and checks that the trace is the same. */
  readonly twice: boolean;
}

/** The result of one seed. It is plain data, because it is sent between processes. */
export interface SeedReport extends Counts {
  readonly seed: number;
  readonly profile: ProfileName;
  readonly nodes: number;
  readonly faultsByKind: Readonly<Partial<Record<FaultKind, number>>>;
  readonly violationsByChecker: Readonly<Partial<Record<RunCheckerName, number>>>;
  /** The first few violations of each checker. */
  readonly violations: readonly RunViolation[];
  readonly traceHash: string;
  /** The virtual duration of one run. */
  readonly simulatedMs: number;
}

const violationsTold = 5;

export async function runSeed(seed: number, options: SeedOptions): Promise<SeedReport> {
  const { bug } = options;
  const plan = drawPlan(seed, options);
  const result = await runPlan(plan, { bug });
  const again = options.twice ? await retrace(plan, { bug }) : undefined;
  const violations = [...result.violations, ...differenceOf(result, again)];
  const { history, verdict, faultsByKind, traceHash, simulatedMs } = result;
  const counts: Counts = {
    ...result,
    ...result.figures,
    ...result.proposals,
    ...result.groupWaits,
    deletes: history.purges === true ? history.operations.filter(({ kind }) => kind === 'delete').length : 0,
    events: result.events + (again?.events ?? 0),
    linearizableClusters: verdict.linearizable.clusters,
    quorumClusters: verdict.quorum.clusters,
    quorumClustersViolating: verdict.quorum.violatingClusters,
  };
  return {
    seed,
    profile: plan.profile,
    nodes: plan.cluster.nodes,
    faultsByKind,
    traceHash,
    simulatedMs,
    ...sumOfCounts([counts]),
    violationsByChecker: countByChecker(violations),
    violations: firstOfEach(violations),
  };
}

/** Returns the report for a seed whose worker threw, hung or died, so that its counts are lost. */
export function reportOfLostSeed(seed: number, options: DrawOptions, message: string): SeedReport {
  const { profile, cluster } = drawPlan(seed, options);
  return {
    seed,
    profile,
    nodes: cluster.nodes,
    faultsByKind: {},
    traceHash: '',
    simulatedMs: 0,
    ...noCounts,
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
