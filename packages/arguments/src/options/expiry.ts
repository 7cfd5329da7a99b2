import { KvError } from '@kv/errors';

/** As seconds, this range covers the years 2001 to 2286. As milliseconds, it covers a few months of 1970. */
const secondsMin = 1e9;
const secondsMax = 1e10;

/** @throws KvError `invalid-argument` for 0, which some callers mean as "no time is left", and others as "for ever" */
export function refuseZeroTtl(ttlMs: unknown): void {
  if (ttlMs !== 0) return;
  throw new KvError(
    'invalid-argument',
    'ttlMs: at least 1 is needed, not 0; for no expiry leave it out, or give update or touch keepTtl: false; for a time that may have run out, give expiresAtMs',
  );
}

/** @throws KvError `invalid-argument` if the time looks like seconds, since the value would expire at once */
export function refuseSeconds(expiresAtMs: number): void {
  if (expiresAtMs < secondsMin || expiresAtMs > secondsMax) return;
  throw new KvError(
    'invalid-argument',
    `expiresAtMs: milliseconds are needed, and ${expiresAtMs} looks like seconds`,
  );
}
