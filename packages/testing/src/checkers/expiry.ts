import type { Version } from './basic-types.js';
import type { Findings } from './findings.js';
import type { Drift, ReadOperation, WriteOperation } from './history.js';
import type { IndexedHistory } from './indexed-history.js';
import type { KeyHistory } from './key-history.js';
import { isSameVersion } from './version-order.js';

/**
 * *Expiry*, at every level: a put with a time to live is not found expired before that time has passed since
 * it began, nor alive after that time has passed since it was acknowledged. Both bounds allow for the
 * history's clock tolerance. (That an expired value stays expired is checked by *monotonic*.)
 *
 * Nor does a write that begins after that time report the put's value as the previous one, however old its own version is.
 *
 * Judged: each read of a put with a known time to live, and each such report, in histories that name a tolerance.
 */
export function checkExpiry(history: IndexedHistory, findings: Findings): void {
  const { expiryToleranceMs, drifts = [] } = history.history;
  if (expiryToleranceMs === undefined) return;
  for (const key of history.keys.values()) {
    for (let index = 0; index < key.reads.length; index += 1) {
      const read = key.reads[index]!;
      const put = putOf(key, index);
      if (put === undefined) continue;
      findings.judged += 1;
      const errorsMs = drifts.filter((drift) => goesBy(drift, put, read)).map(({ errorMs }) => errorMs);
      const toleranceMs = expiryToleranceMs + Math.max(0, ...errorsMs);
      const wrong = wrongTime(put, { read, toleranceMs });
      if (wrong === undefined) continue;
      findings.reportOperations(`${wrong}, lives for ${put.ttlMs} ms`, [put, read]);
    }
    for (const write of key.writes) {
      const put = replacedPutOf(key, write);
      if (put === undefined) continue;
      findings.judged += 1;
      const during = drifts.filter((drift) => overlaps(drift, put) || overlaps(drift, write));
      const toleranceMs = expiryToleranceMs + Math.max(0, ...during.map(({ errorMs }) => errorMs));
      if (write.beganMs <= put.endedMs + put.ttlMs + toleranceMs) continue;
      findings.reportOperations(`reported as replaced after its expiry, lives for ${put.ttlMs} ms`, [
        put,
        write,
      ]);
    }
  }
}

type ExpiringPut = WriteOperation & { readonly ttlMs: number };

function putOf(key: KeyHistory, read: number): ExpiringPut | undefined {
  return ifExpiring(key.writes[key.versionsRead[read]!]);
}

/** A report names no version, so it is judged only if the value had one, which was acknowledged. */
function replacedPutOf(key: KeyHistory, { previous }: WriteOperation): ExpiringPut | undefined {
  if (previous.kind !== 'value') return undefined;
  const [writer, ...others] = key.writersOfValue(previous.value);
  const isCertain = others.length === 0 && writer?.outcome === 'ok' && writer.stamps.length === 1;
  return isCertain ? ifExpiring(writer) : undefined;
}

function ifExpiring(write: WriteOperation | undefined): ExpiringPut | undefined {
  return write?.kind === 'put' && (write.ttlMs ?? 0) > 0 ? (write as ExpiringPut) : undefined;
}

/** One clock alone may decide a read at ONE. */
function goesBy(drift: Drift, put: ExpiringPut, read: ReadOperation): boolean {
  if (read.level === 'one' && overlaps(drift, read)) return true;
  return read.answer !== undefined && 'version' in read.answer && livesBy(drift, put, read.answer.version);
}

/** One clock alone may decide the lifetime of a version that no quorum has acknowledged. */
export function livesBy(drift: Drift, put: WriteOperation, version: Version): boolean {
  const isStrong = put.level !== 'one' && put.version !== undefined && isSameVersion(put.version, version);
  // The upper half of a version's node is the member's number.
  return !isStrong && version.node >>> 16 === drift.member && overlaps(drift, put);
}

/**
 * Returns the earliest time at which a write may have expired, if these drifts may have decided its lifetime.
 */
export function earliestExpiryMs(
  write: WriteOperation,
  toleranceMs: number,
  deciding: readonly Drift[],
): number {
  const earlyMs = toleranceMs + Math.max(0, ...deciding.map(({ errorMs }) => errorMs));
  return write.beganMs + Math.max(0, (write.ttlMs ?? 0) - earlyMs);
}

function overlaps({ beganMs, endedMs }: Drift, operation: WriteOperation | ReadOperation): boolean {
  return operation.beganMs <= endedMs && operation.endedMs >= beganMs;
}

function wrongTime(
  put: ExpiringPut,
  { read, toleranceMs }: { readonly read: ReadOperation; readonly toleranceMs: number },
): string | undefined {
  const { answer } = read;
  if (answer?.kind === 'hidden') {
    const isEarly = read.endedMs < put.beganMs + put.ttlMs - toleranceMs;
    return isEarly ? 'expired too early' : undefined;
  }
  // A version that was not acknowledged may have been stamped at any time since.
  if (answer?.kind !== 'value' || put.version === undefined) return undefined;
  if (!isSameVersion(put.version, answer.version)) return undefined;
  return read.beganMs > put.endedMs + put.ttlMs + toleranceMs ? 'alive too long' : undefined;
}
