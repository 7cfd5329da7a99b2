import { earliestExpiryMs, livesBy } from '../expiry.js';
import type { Findings } from '../findings.js';
import type { Version } from '../basic-types.js';
import type { Drift } from '../history.js';
import type { IndexedHistory } from '../indexed-history.js';
import { hides, isStrong, type KeyHistory } from '../key-history.js';
import { isRuledOut } from '../updates/effects.js';
import { compareVersions } from '../version-order.js';
import { describeChange, describeWatch } from './describe-watch.js';
import { changesOf, selects, type WatchedChange } from './watch-history.js';

/**
 * *Watch events*: a watch tells only of its own keys, and each event is later than the previous one of its key. So the versions of its
 * puts rise, also across a `gone` and across gaps. `gone` comes only for a key of the copy, and only if a delete or an expiry may have
 * hidden that entry by then. The next put lies above this delete or expired entry.
 *
 * That each event is the result of a strong read is judged by the other checkers: see `watch-reads.ts`.
 *
 * Judged: each `put` and each `gone`.
 */
export function checkWatchEvents(history: IndexedHistory, findings: Findings): void {
  const { watches = [], expiryToleranceMs = Infinity, drifts = [] } = history.history;
  for (const watch of watches) {
    const told = new Map<string, Told>();
    for (const change of changesOf(watch)) {
      findings.judged += 1;
      const before = told.get(change.key);
      const reached = reachedBy(change, before, {
        key: history.keys.get(change.key)!,
        expiryToleranceMs,
        drifts,
      });
      const wrong = selects(watch.keys, change.key) ? wrongChange(change, before, reached) : 'not its key';
      told.set(change.key, { change, reached });
      if (wrong === undefined) continue;
      const tell = (): string =>
        `${wrong}: ${describeChange(change)} after ${describeChange(before?.change)}, in ${describeWatch(watch)}`;
      findings.report(change.key, [], tell);
    }
  }
}

interface Told {
  readonly change: WatchedChange;
  /**
   * The version of a put. For a `gone` it is the lowest version that explains the event, or
   * undefined if none does.
   */
  readonly reached: Version | undefined;
}

interface Surroundings {
  readonly key: KeyHistory;
  readonly expiryToleranceMs: number;
  readonly drifts: readonly Drift[];
}

function reachedBy(
  { entry, endedMs }: WatchedChange,
  before: Told | undefined,
  { key, expiryToleranceMs, drifts }: Surroundings,
): Version | undefined {
  if (entry !== undefined) return entry.version;
  const shown = before?.change.entry?.version;
  if (shown === undefined) return undefined;
  const hiding = key.writes.filter((write) => {
    const deciding = drifts.filter((drift) =>
      write.stamps.some(({ version }) => livesBy(drift, write, version)),
    );
    return (
      hides(write) && !isRuledOut(write) && earliestExpiryMs(write, expiryToleranceMs, deciding) <= endedMs
    );
  });
  return hiding
    .flatMap(({ stamps }) => stamps)
    .filter(({ version, disowned }) => !disowned && compareVersions(version, shown) >= 0)
    .map(({ version }) => version)
    .sort(compareVersions)[0];
}

function wrongChange(
  change: WatchedChange,
  before: Told | undefined,
  reached: Version | undefined,
): string | undefined {
  const isGone = change.entry === undefined;
  if (isGone && before?.change.entry === undefined) return 'gone, though the copy lacked it';
  // After a loss the key may be older, or missing.
  if (before?.reached === undefined || !isStrong(before.change)) return undefined;
  if (reached === undefined) return 'gone, though nothing has deleted it or let it expire';
  return isGone || compareVersions(reached, before.reached) > 0 ? undefined : 'the version does not rise';
}
