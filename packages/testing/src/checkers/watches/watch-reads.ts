import type { History, ReadOperation } from '../history.js';
import { changesOf, type WatchedChange, type WatchHistory } from './watch-history.js';

/**
 * Converts watch events to strong reads, so that every checker judges them too. That catches an event that a
 * later read contradicts, or that shows a try that never takes effect.
 */
export function readsOfWatches({ watches = [], scans = [] }: History): ReadOperation[] {
  // The ids are negative, and below those of scans. All events of a watch share one id.
  return watches.flatMap((watch) =>
    changesOf(watch).map((change) => readOf(change, { ...watch, id: -1 - scans.length - watch.id })),
  );
}

function readOf(
  { key, entry, level, beganMs, endedMs }: WatchedChange,
  { id, client }: Pick<WatchHistory, 'id' | 'client'>,
): ReadOperation {
  const answer = entry === undefined ? ({ kind: 'untold' } as const) : { kind: 'value' as const, ...entry };
  return { kind: 'get', id, client, key, level, beganMs, endedMs, answer };
}
