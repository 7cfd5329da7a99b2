import { describeOperation } from '../describe-operation.js';
import type { Findings } from '../findings.js';
import { Floor } from '../floor.js';
import type { History, Operation } from '../history.js';
import type { IndexedHistory } from '../indexed-history.js';
import type { KeyHistory } from '../key-history.js';
import { compareVersions, isSameVersion } from '../version-order.js';
import { describeChange, describeMark, describeWatch } from './describe-watch.js';
import { selects, type WatchedChange, type WatchedMark, type WatchHistory } from './watch-history.js';

/** A watch hears of an expiry when an owner drops the value, which is about two seconds late. */
const expiryLateMsMax = 3_000;

/**
 * *Watch marks*: at each `synced` the copy is at least as new as every strong write that was acknowledged, and every version that a
 * strong read told, before the time that the mark names. The copy lacks such a key only if a delete or an expiring put may hide it. It
 * holds no entry that expired more than three seconds before that time, but for the tolerance and the
 * disputes of clocks that the history names.
 *
 * Judged: at each mark, each selected key of which something was known by then.
 */
export function checkWatchMarks(history: IndexedHistory, findings: Findings): void {
  const { watches = [], expiryToleranceMs = Infinity, clockDisputes } = history.history;
  for (const watch of watches) {
    for (const key of history.keys.values())
      if (selects(watch.keys, key.key)) checkKey(watch, { key, expiryToleranceMs, clockDisputes }, findings);
  }
}

interface Surroundings {
  readonly key: KeyHistory;
  readonly expiryToleranceMs: number;
  readonly clockDisputes: History['clockDisputes'];
}

interface Objection {
  readonly why: string;
  readonly operation: Operation;
}

function checkKey(watch: WatchHistory, surroundings: Surroundings, findings: Findings): void {
  const { key } = surroundings;
  const known = new Floor();
  let next = 0;
  let last: WatchedChange | undefined;
  for (const event of watch.events) {
    if (event.kind === 'change' && event.key === key.key) last = event;
    if (event.kind !== 'synced') continue;
    for (; next < key.ended.length && key.ended[next]!.endedMs < event.vouchedMs; next += 1)
      known.raiseByAnswer(key.ended[next]!);
    if (known.version === undefined) continue;
    findings.judged += 1;
    const copy = { entry: last?.entry, mark: event };
    const objection = missed(copy, known, key) ?? outlived(copy, surroundings);
    if (objection === undefined) continue;
    const { why, operation } = objection;
    const told = `${describeMark(event)} after ${describeChange(last)}, in ${describeWatch(watch)}`;
    findings.report(key.key, [operation], () => `${why}: ${describeOperation(operation)}; ${told}`);
    // Every further mark would repeat it.
    return;
  }
}

interface Copy {
  readonly entry: WatchedChange['entry'];
  readonly mark: WatchedMark;
}

function missed({ entry, mark }: Copy, known: Floor, key: KeyHistory): Objection | undefined {
  const isCurrent =
    entry === undefined
      ? key.mayBeHidden(known.version!, mark.endedMs)
      : compareVersions(entry.version, known.version!) >= 0;
  return isCurrent ? undefined : { why: 'the mark vouches for a stale copy', operation: known.operation! };
}

function outlived(
  { entry, mark }: Copy,
  { key, expiryToleranceMs, clockDisputes = [] }: Surroundings,
): Objection | undefined {
  const put = entry && key.writerOf(entry.version);
  // A version that was not acknowledged may have been stamped at any time since.
  if (put?.version === undefined || !isSameVersion(put.version, entry!.version)) return undefined;
  const { ttlMs = 0, endedMs } = put;
  let dueMs = endedMs + ttlMs + expiryToleranceMs + expiryLateMsMax;
  for (const dispute of clockDisputes)
    if (dispute.beganMs < dueMs) dueMs = Math.max(dueMs, dispute.endedMs + expiryLateMsMax);
  if (ttlMs === 0 || mark.vouchedMs <= dueMs) return undefined;
  return { why: `the copy still holds an entry that lived for ${ttlMs} ms`, operation: put };
}
