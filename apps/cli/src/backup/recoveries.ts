/**
 * After `kv recover`, a backup records the lost keys as deleted, so only an earlier state has them. A cluster serves no backup between
 * a loss and its recovery. So the last state before the recovery is also the last one before the loss.
 */
import type { ClusterDescription } from '@kv/client';

import { UnreadableInputError } from '../errors.js';
import { formatTime } from '../terminal/format.js';
import { newestPoint, type RestorePoint, type Series } from './catalog.js';
import { atOptionOf, type Wanted } from './choose-point.js';
import { clusterTagOf, isTimely } from './files.js';
import type { Listing } from './listing.js';

/** Describes the cluster into which a backup is restored. A dry run has none. */
export type DescribeTarget = () => Promise<ClusterDescription | undefined>;

type State = Omit<RestorePoint, 'number'>;

/** A restore speaks of a recovery for this long. */
const recentMs = 24 * 3_600_000;

/** The clock of the node that made a state may be this far behind the clock of the node that began the recovery. */
const clockSlackMs = 1_000;

/** Returns the name of the empty file that records a recovery. Its time is the cluster's. */
export function recoveryFileOf(recoveredAtMs: number): string {
  return `recovery_${recoveredAtMs}`;
}

/** Returns the times of the recorded recoveries, the oldest first. */
export function recoveriesIn(listing: Listing): number[] {
  const times = [...listing.others.keys()].flatMap((name) => /^recovery_(\d{1,15})$/.exec(name)?.[1] ?? []);
  return times.map(Number).sort((a, b) => a - b);
}

/** Returns the last state before the loss that `--at` can choose, if the destination has one. */
export function stateBeforeLoss(catalog: readonly Series[], recoveredAtMs: number): State | undefined {
  const point = newestPoint(catalog, (each) => isTimely(each) && !isAfter(each, recoveredAtMs));
  return point && { ...point, fromMs: Math.max(point.fromMs, point.atMs) };
}

/**
 * The nodes that knew the time of the loss may be gone, so `kv recover` prints its own time, and `--at` takes that for the last time
 * before the loss. The cluster is asked too, because a backup that has not run since the recovery has not recorded it.
 */
export async function withRecovery(
  wanted: Wanted,
  listing: Listing,
  describeTarget: DescribeTarget,
): Promise<Wanted> {
  const { atMs } = wanted;
  if (atMs === undefined) return wanted;
  // A cluster that does not answer yet must not fail a restore, which retries its writes for much longer.
  const isRecovery =
    recoveriesIn(listing).includes(atMs) ||
    (await describeTarget().catch(() => undefined))?.recoveredAtMs === atMs;
  return isRecovery ? { ...wanted, untilClusterMs: atMs - clockSlackMs } : wanted;
}

interface Restoring {
  readonly listing: Listing;
  readonly catalog: readonly Series[];
  readonly wanted: Wanted;
  readonly nowMs: number;
  readonly describeTarget: DescribeTarget;
}

/**
 * Returns a warning if the state is from after a recent recovery.
 *
 * @throws UnreadableInputError instead, if no time was given, and the state would go into the cluster that has lost the keys
 */
export async function warningsOfRecovery(
  state: State,
  { listing, catalog, wanted, nowMs, describeTarget }: Restoring,
): Promise<string[]> {
  const recoveries = recoveriesIn(listing).filter((ms) => nowMs - ms < recentMs && isAfter(state, ms));
  const newestMs = recoveries.at(-1);
  if (newestMs === undefined) return [];
  const problem = `the state of ${formatTime(state.atMs)} is from after the recovery of ${formatTime(newestMs)}, so it lacks the keys that were lost then`;
  const earlier = recoveries.toReversed().flatMap((ms) => stateBeforeLoss(catalog, ms) ?? []);
  if (earlier.length === 0) return [`${problem}; this destination has no state from before the loss`];
  const [last, ...others] = new Set(earlier.map((each) => atOptionOf(each, catalog)));
  const advice = [
    `the last time before the loss is ${last}, which brings them back with --exact --if-absent`,
    ...others.map((option) => `the last time before an earlier loss is ${option}`),
  ];
  const message = [problem, ...advice].join('; ');
  if (wanted.atMs !== undefined) return [message];
  const target = await describeTarget();
  // A cluster that was made anew with the old settings has the same id, but has had no recovery.
  const isSameCluster =
    target?.recoveredAtMs !== undefined && clusterTagOf(target.clusterId) === state.series.cluster;
  if (!isSameCluster) return [message];
  throw new UnreadableInputError(`${message}; to restore the later state all the same, give its time`);
}

function isAfter({ clusterMs }: Pick<State, 'clusterMs'>, recoveredAtMs: number): boolean {
  return clusterMs > recoveredAtMs - clockSlackMs;
}
