/** Computes rates and latencies from the totals of two overviews. */
import type { Activity, Overview } from '../src/api.js';

/** The whole cluster's counts per second and latencies in milliseconds. Null is a gap in a chart. */
export interface Sample extends Readonly<
  Record<
    | 'reads'
    | 'writes'
    | 'errors'
    | 'refused'
    | 'hits'
    | 'misses'
    | 'repaired'
    | 'purged'
    | 'p50'
    | 'p95'
    | 'p99',
    number | null
  >
> {
  readonly atMs: number;
}

export function sampleBetween(before: Overview, now: Overview): Sample {
  const spans = now.nodes.flatMap(({ id, status, activity: last }) => {
    const { status: earlier, activity: first } = before.nodes.find((node) => node.id === id) ?? {};
    if (status === undefined || earlier === undefined || first === undefined || last === undefined) return [];
    const seconds = (status.uptimeMs - earlier.uptimeMs) / 1_000;
    // A node that was started again counts from zero.
    const isSameRun = seconds > 0 && last.reads >= first.reads && last.writes >= first.writes;
    const purged = (status.purging?.purgedRecords ?? 0) - (earlier.purging?.purgedRecords ?? 0);
    return isSameRun ? [{ first, last, seconds, purged }] : [];
  });
  const rate = (total: (activity: Activity) => number): number | null =>
    spans.length === 0
      ? null
      : sum(spans.map(({ first, last, seconds }) => (total(last) - total(first)) / seconds));
  const bounds = now.latencyBoundsMs;
  const counts = [...bounds, Infinity].map(
    (_, bucket) => rate(({ latencies }) => latencies[bucket] ?? 0) ?? 0,
  );
  return {
    atMs: now.nowMs,
    reads: rate(({ reads }) => reads),
    writes: rate(({ writes }) => writes),
    errors: rate(({ errors }) => errors),
    refused: rate(({ refusals }) => refusals),
    hits: rate(({ getHits }) => getHits),
    misses: rate(({ getMisses }) => getMisses),
    repaired: rate(({ repairedRecords }) => repairedRecords),
    purged: sum(spans.map(({ purged, seconds }) => purged / seconds)),
    p50: quantile(0.5, { counts, bounds }),
    p95: quantile(0.95, { counts, bounds }),
    p99: quantile(0.99, { counts, bounds }),
  };
}

/** Returns the share of the last minute's gets that found a value, or undefined if there were no gets. */
export function hitRateOf(samples: readonly Sample[]): number | undefined {
  const recent = samples.filter(({ atMs }) => atMs > samples.at(-1)!.atMs - 60_000);
  const hits = sum(recent.map((sample) => sample.hits ?? 0));
  const gets = hits + sum(recent.map((sample) => sample.misses ?? 0));
  return gets === 0 ? undefined : hits / gets;
}

/** Interpolates the quantile within its bucket, as Prometheus does. */
function quantile(
  share: number,
  { counts, bounds }: Record<'counts' | 'bounds', readonly number[]>,
): number | null {
  let rank = share * sum(counts);
  for (const [bucket, count] of counts.entries()) {
    const lower = bounds[bucket - 1] ?? 0;
    if (count > 0 && rank <= count) return lower + ((bounds[bucket] ?? lower) - lower) * (rank / count);
    rank -= count;
  }
  return null;
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}
