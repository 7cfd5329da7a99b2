import type { LoadFigures } from './load.js';

export interface OverloadFigures {
  /** `before` and `after` are the same few operations, on the idle cluster and one second after the burst. */
  readonly before: LoadFigures;
  readonly after: LoadFigures;
  /** The calm phase has just enough operations in flight to saturate the cluster. */
  readonly calm: LoadFigures;
  readonly burst: LoadFigures;
  /** The bystander is a client with one operation in flight during the burst. */
  readonly bystander: LoadFigures;
  /** The number of clients that share the burst. */
  readonly clients: number;
  /** The size of the values if the burst reads and rewrites them with `update`, and otherwise 0. */
  readonly updatedBytes: number;
  /** The size of the values if the burst is a single wave of conditional puts or of `update`, and otherwise 0. */
  readonly waveBytes: number;
  readonly reruns: number;
  readonly wrongKeys: readonly string[];
  /** Describes the locks that were lost, the watches that went stale, and the running nodes that were taken for sick. */
  readonly incidents: readonly string[];
}

const rateShareMin = 0.7;
/**
 * A crowd of this size sends its first windows before any refusal has reached it, and reading them takes
 * much of the nodes' time. Only plans with distant clients have so many operations in flight.
 */
const crowd = { clients: 100, inFlight: 60_000, rateShareMin: 0.45 };
/** GUARANTEES promises less to a crowd that updates large values. */
const largeUpdates = { bytes: 200_000, rateShareMin: 0.6 };
/** This is three quarters of the default time-out. */
const fittingMs = 3_750;
/** A burst may take this much longer, because its new clients have to fetch the ring, and the nodes to measure their delay. */
const startMs = 200;
/** A crowd's burst that fits into its time-out may also end later by one pause of a refused operation, in which the nodes are idle. */
const lastPauseMs = 500;
/** The home of the keys spends seconds on reading such a wave only to refuse it, so GUARANTEES promises it no rate. */
const largeWave = { clients: 20, inFlight: 100, bytes: 1024 * 1024 };
const latencyFactorMax = 2;

/** The checker `overload`. Returns a message for each broken promise. */
export function judgeOverload(figures: OverloadFigures): string[] {
  const { before, after, calm, burst, bystander, reruns, wrongKeys, incidents } = figures;
  const messages: string[] = [];
  const forbid = (what: string, { succeeded, failures }: LoadFigures, found = failures): void => {
    if (found.length > 0)
      messages.push(
        `${found.length} of ${succeeded + failures.length} operations ${what}, such as: ${found[0]!.message}`,
      );
  };
  const unknown = burst.failures.filter(({ outcome }) => outcome !== 'not-applied');
  const unexplained = burst.failures.filter(
    ({ outcome, message }) => outcome === 'not-applied' && !message.includes('overloaded'),
  );
  forbid('ended unknown', burst, unknown);
  forbid('failed without saying "overloaded"', burst, unexplained);
  if (wrongKeys.length > 0)
    messages.push(`${wrongKeys.length} keys contradict their outcomes, such as: ${wrongKeys[0]!}`);

  const perSecondMin = promisedShareOf(figures) * calm.perSecond;
  const neededMs = ((burst.succeeded + burst.failures.length) * 1_000) / perSecondMin;
  const fits = neededMs <= fittingMs;
  const lateMs = 1_000 * burst.succeeded * (1 / burst.perSecond - 1 / perSecondMin);
  if (burst.succeeded === 0 || lateMs > lateMsMaxOf(figures, { fits })) {
    const rateOf = ({ perSecond, inFlight }: LoadFigures): string =>
      `${perSecond.toFixed(1)} a second with ${inFlight} in flight`;
    messages.push(`the rate fell from ${rateOf(calm)} to ${rateOf(burst)}`);
  }
  if (fits) forbid(`failed in a burst that fits into ${Math.round(neededMs)} ms`, burst);

  forbid('failed on the idle cluster', before);
  forbid('failed in the calm phase', calm);
  forbid('of the bystander failed', bystander);
  forbid('failed after the burst', after);
  if (after.latencyMsMax > latencyFactorMax * before.latencyMsMax) {
    messages.push(
      `the worst latency was ${Math.round(before.latencyMsMax)} ms before the burst, and ${Math.round(after.latencyMsMax)} ms a second after it`,
    );
  }
  if (reruns > 0) messages.push(`functions of transactions without conflicts ran again ${reruns} times`);
  return [...messages, ...incidents];
}

function promisedShareOf({ clients, burst, updatedBytes }: OverloadFigures): number {
  if (clients < crowd.clients) return rateShareMin;
  if (burst.inFlight >= crowd.inFlight) return crowd.rateShareMin;
  return updatedBytes >= largeUpdates.bytes ? largeUpdates.rateShareMin : rateShareMin;
}

function lateMsMaxOf(
  { clients, burst, waveBytes }: OverloadFigures,
  { fits }: { readonly fits: boolean },
): number {
  const isMany = clients >= largeWave.clients && burst.inFlight >= largeWave.inFlight;
  if (isMany && waveBytes >= largeWave.bytes) return Infinity;
  return fits && clients >= crowd.clients ? startMs + lastPauseMs : startMs;
}
