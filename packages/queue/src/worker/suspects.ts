/**
 * A job that crashes its process costs the jobs beside it an attempt. A _suspect_ is a job that has lost its worker twice or more.
 * One loss is no evidence, since any restart causes it. These rules keep a suspect from killing a healthy job.
 */
import type { Lease } from './lease.js';

type Claim = Pick<Lease, 'phase' | 'attempt' | 'followsLoss' | 'losses'>;

export interface SuspectOptions {
  readonly attempts: number;
  readonly concurrency: number;
}

/** The runs that must end before a job may start. */
export interface Obstacles<Run> {
  readonly runs: readonly Run[];
  /** The worker waits for runs that are younger than this. Behind an older one it passes the job over, and takes other jobs. */
  readonly shortMs: number;
}

const suspectLossesMin = 2;

/** After this time a suspect no longer waits for other suspects. The rest of a minute is left for a sweep to find it. */
const suspectWaitMsMax = 50_000;

/** A job that could starve waits for the jobs that have run for less than this time. */
const shortJobMs = 1_000;

/** It also waits for those that have run for less than this share of its own wait. So a stream of long jobs cannot starve it. */
const shortJobShare = 1 / 4;

export function mustRunAlone({ followsLoss, attempt }: Claim, { attempts }: SuspectOptions): boolean {
  return followsLoss && attempt === attempts;
}

/** Returns what is in the way of a job that has been free for `waitedMs`. */
export function obstaclesOf<Run extends { readonly lease: Claim }>(
  claim: Claim,
  { runs, waitedMs }: { readonly runs: Iterable<Run>; readonly waitedMs: number },
  options: SuspectOptions,
): Obstacles<Run> {
  const { attempts, concurrency } = options;
  const callsHandler = ({ phase, followsLoss, attempt }: Claim): boolean =>
    phase === 'open' && !(followsLoss && attempt > attempts);
  const isSuspect = (other: Claim): boolean => other.losses >= suspectLossesMin && callsHandler(other);
  const isLast = (other: Claim): boolean => other.attempt >= attempts && callsHandler(other);
  const patientMs = Math.max(shortJobMs, waitedMs * shortJobShare);
  if (mustRunAlone(claim, options)) return { runs: [...runs], shortMs: patientMs };
  // With so few attempts no job becomes a suspect, which saves a search of all runs.
  if (attempts <= suspectLossesMin || (!isSuspect(claim) && !isLast(claim))) return { runs: [], shortMs: 0 };

  const all = [...runs];
  // A crash would kill a job in its last attempt, so such a job and a suspect never run together.
  const rivals = all.filter(
    ({ lease }) => (isSuspect(claim) && isLast(lease)) || (isLast(claim) && isSuspect(lease)),
  );
  if (!isSuspect(claim)) return { runs: rivals, shortMs: 0 };
  if (waitedMs >= suspectWaitMsMax) return { runs: rivals, shortMs: patientMs };
  if (rivals.length > 0) return { runs: rivals, shortMs: 0 };

  // Each further loss halves the suspects that run together, which separates the crashing job from the others.
  const suspects = all.filter(({ lease }) => isSuspect(lease));
  const losses = Math.max(claim.losses, ...suspects.map(({ lease }) => lease.losses));
  const limit = Math.max(Math.floor(concurrency / 2 ** (losses - 1)), 1);
  return { runs: suspects.length < limit ? [] : suspects, shortMs: 0 };
}
