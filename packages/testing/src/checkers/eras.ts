import type { History, Operation } from './history.js';
import type { UpdateOperation } from './updates/update-history.js';
import type { WatchedChange } from './watches/watch-history.js';

/**
 * Marks the moment from which a key may lack what was written or read before, because an operator gave up a
 * majority of its replicas.
 */
export interface Loss {
  readonly atMs: number;
  includes(key: string): boolean;
}

/**
 * Splits a history with losses into histories that `check` can judge: one up to each loss, and one up to the end. In each
 * of them, an operation that began before a loss of its key counts as one at level ONE. So its value may be missing or come
 * back, but it is no phantom. All other keys, and all operations after the loss, keep every guarantee.
 */
export function erasOf(history: History, losses: readonly Loss[]): History[] {
  const ends = [...new Set(losses.map(({ atMs }) => atMs))].sort((a, b) => a - b);
  const earlier = ends.map((endMs) =>
    weakened(
      cutAt(history, endMs),
      losses.filter(({ atMs }) => atMs < endMs),
    ),
  );
  return [...earlier, weakened(history, losses)];
}

function weakened(history: History, losses: readonly Loss[]): History {
  const isLost = ({ beganMs, key }: Pick<Operation, 'beganMs' | 'key'>): boolean =>
    losses.some((loss) => beganMs <= loss.atMs && loss.includes(key));
  const weaken = <Each extends Operation | UpdateOperation | WatchedChange>(operation: Each): Each =>
    isLost(operation) ? { ...operation, level: 'one' } : operation;
  const { operations, scans = [], updates = [], locks = [], watches = [] } = history;
  return {
    ...history,
    operations: operations.map(weaken),
    // The entries of a strong scan count as reads, and may be of any key.
    scans: scans.map((scan) =>
      losses.some(({ atMs }) => scan.beganMs <= atMs) ? { ...scan, level: 'one' } : scan,
    ),
    updates: updates.map(weaken),
    locks: locks.filter((lock) => !isLost(lock)),
    watches: watches.map((watch) => ({
      ...watch,
      events: watch.events.map((event) => (event.kind === 'change' ? weaken(event) : event)),
    })),
  };
}

/**
 * Cuts the history down to what clients knew at that moment. The evidence covers the whole run, and is judged
 * with the last era.
 */
function cutAt(history: History, endMs: number): History {
  const operations = history.operations
    .filter(({ beganMs }) => beganMs <= endMs)
    .map((operation) => (operation.endedMs < endMs ? operation : unanswered(operation)));
  const scans = (history.scans ?? []).filter(({ endedMs }) => endedMs < endMs);
  const updates = (history.updates ?? [])
    .filter(({ beganMs }) => beganMs <= endMs)
    .map((update): UpdateOperation =>
      update.endedMs < endMs
        ? update
        : { ...update, endedMs: Infinity, outcome: 'unknown', answer: undefined },
    );
  const locks = (history.locks ?? []).filter(({ endedMs }) => endedMs < endMs);
  const watches = (history.watches ?? []).map((watch) => ({
    ...watch,
    events: watch.events.filter(({ endedMs }) => endedMs < endMs),
  }));
  return { ...history, operations, scans, updates, locks, watches, evidence: {} };
}

function unanswered(operation: Operation): Operation {
  if (operation.kind === 'get') return { ...operation, endedMs: Infinity, answer: undefined };
  const previous = { kind: 'not-asked' } as const;
  return { ...operation, endedMs: Infinity, outcome: 'unknown', version: undefined, previous };
}
