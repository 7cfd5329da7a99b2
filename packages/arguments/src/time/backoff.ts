export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** Returns a pause that is `firstMs` in round 0, and doubles with each round up to `maxMs`. */
export function backoffMs(round: number, { firstMs, maxMs }: Backoff): number {
  return Math.min(firstMs * 2 ** round, maxMs);
}
