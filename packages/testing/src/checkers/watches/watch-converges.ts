import type { Findings } from '../findings.js';
import type { FinalRecord } from '../history.js';
import type { IndexedHistory } from '../indexed-history.js';
import { isSameVersion, textOfVersion } from '../version-order.js';
import { describeChange, describeWatch } from './describe-watch.js';
import { changesOf, selects, type WatchedChange, type WatchHistory } from './watch-history.js';

/**
 * *Watch converges*: after the liveness phase every watch that is still open is synced, and its copy holds exactly the entries that the
 * replicas hold, also those that were written at ONE or never acknowledged. An entry with a time to live may be gone from it already.
 *
 * Judged: each such watch, and each key that it or a replica holds.
 */
export function checkWatchConverges(history: IndexedHistory, findings: Findings): void {
  const { watches = [], evidence } = history.history;
  const { finals = [] } = evidence;
  if (finals.length === 0) return;
  // Whether replicas agree is judged by *convergent*.
  const held = new Map(finals.flatMap(({ records }) => records).map((record) => [record.key, record]));
  for (const watch of watches.filter(({ lastsToEnd }) => lastsToEnd)) {
    findings.judged += 1;
    if (isSynced(watch)) checkCopy(watch, { history, held }, findings);
    else findings.report(undefined, [], () => `${describeWatch(watch)} is not synced in the end`);
  }
}

function isSynced({ events }: WatchHistory): boolean {
  return events.filter(({ kind }) => kind !== 'change').at(-1)?.kind === 'synced';
}

interface Surroundings {
  readonly history: IndexedHistory;
  readonly held: ReadonlyMap<string, FinalRecord>;
}

function checkCopy(watch: WatchHistory, { history, held }: Surroundings, findings: Findings): void {
  const last = new Map(changesOf(watch).map((change) => [change.key, change]));
  for (const key of new Set([...last.keys(), ...held.keys()])) {
    if (!selects(watch.keys, key)) continue;
    findings.judged += 1;
    const record = held.get(key);
    const expires = record !== undefined && history.keys.get(key)?.writerOf(record.version)?.expires === true;
    if (fits(last.get(key)?.entry, record, { expires })) continue;
    const stored =
      record?.value === undefined ? 'no entry' : `${record.value} ${textOfVersion(record.version)}`;
    const told = `${describeChange(last.get(key))}, in ${describeWatch(watch)}`;
    findings.report(key, [], () => `the replicas hold ${stored}, and the copy ends with ${told}`);
  }
}

function fits(
  entry: WatchedChange['entry'],
  record: FinalRecord | undefined,
  { expires }: { readonly expires: boolean },
): boolean {
  if (entry === undefined) return record?.value === undefined || expires;
  // Another replica may not have dropped an expired value yet.
  return record !== undefined && isSameVersion(record.version, entry.version);
}
