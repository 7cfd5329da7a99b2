import type { History, Operation } from './history.js';
import { indexHistory } from './indexed-history.js';
import { isWrite } from './key-history.js';

/** Counts what a history contains, so that a run can prove that it tested something. */
export interface HistoryFigures {
  /** The number of operations, including updates and locks. */
  readonly operations: number;
  /** The numbers of updates that were answered and of locks that were granted. */
  readonly updates: number;
  readonly locks: number;
  readonly writes: Readonly<Record<'ok' | 'not-applied' | 'unknown', number>>;
  /** The number of reads that were answered. */
  readonly checkedReads: number;
  /** The number of pairs of overlapping operations on one key of which at least one is a write. */
  readonly concurrentPairs: number;
  /** The numbers of scans and of the entries that they returned. */
  readonly scans: number;
  readonly scannedEntries: number;
  /** The numbers of `put` and `gone` events, of `synced` events, and of `stale` events. */
  readonly watchEvents: number;
  readonly watchMarks: number;
  readonly watchGaps: number;
}

export function measureHistory(history: History): HistoryFigures {
  const writes = { ok: 0, 'not-applied': 0, unknown: 0 };
  let checkedReads = 0;
  for (const operation of history.operations) {
    if (isWrite(operation)) writes[operation.outcome] += 1;
    else if (operation.answer !== undefined) checkedReads += 1;
  }
  let concurrentPairs = 0;
  for (const { began, ended } of indexHistory({ ...history, watches: [] }).keys.values()) {
    const running = { reads: 0, writes: 0 };
    const count = (operation: Operation, by: number): void => {
      if (isWrite(operation)) running.writes += by;
      else running.reads += by;
    };
    let next = 0;
    for (const operation of began) {
      for (; next < ended.length && ended[next]!.endedMs < operation.beganMs; next += 1)
        count(ended[next]!, -1);
      concurrentPairs += running.writes + (isWrite(operation) ? running.reads : 0);
      count(operation, 1);
    }
  }
  const scans = history.scans ?? [];
  const scannedEntries = scans.reduce((sum, { entries }) => sum + entries.length, 0);
  const figures = { writes, checkedReads, concurrentPairs, scans: scans.length, scannedEntries };
  const { operations, updates = [], locks = [], watches = [] } = history;
  const told = watches.flatMap(({ events }) => events);
  return {
    operations: operations.length + updates.length + locks.length,
    updates: updates.filter(({ outcome }) => outcome === 'ok').length,
    locks: locks.filter(({ token }) => token !== undefined).length,
    watchEvents: told.filter(({ kind }) => kind === 'change').length,
    watchMarks: told.filter(({ kind }) => kind === 'synced').length,
    watchGaps: told.filter(({ kind }) => kind === 'stale').length,
    ...figures,
  };
}
