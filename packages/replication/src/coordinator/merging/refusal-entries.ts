/**
 * Says which refusals of a merged commit carry the entries of their checked keys (rule *Refusal entries*). A read of those keys would wait
 * for the settle, and the commit after it would miss the next merged commit, which makes it fail again.
 */
import type { KeyName } from '@kv/watch';

import type { CheckedEntry } from '../transactions/commit-request.js';
import type { KeyTurns } from './key-turns.js';
import { recordOverheadBytes, refusalBytesMax } from './limits.js';
import type { Part } from './merge-plan.js';

/** @param decided the commits that are answered, once the merged commit is final */
export function refusalEntriesOf(decided: readonly Part[], turns: KeyTurns): Map<Part, CheckedEntry[]> {
  const refused = decided.filter(({ outcome }) => outcome.kind === 'refused');
  const reread = new Set(
    refused.flatMap(({ commit, keys }) => (commit.request.wantsEntries ? [] : keys.map(({ name }) => name))),
  );
  // A rival that has to read would always come second to those that need not.
  const hasRival = (name: KeyName): boolean => reread.has(name) || turns.hasQueue(name);
  const entries = new Map<Part, CheckedEntry[]>();
  for (const part of refused) {
    const { request } = part.commit;
    if (!request.wantsEntries) continue;
    // Only a check has needed the right to read.
    const checked = part.keys.filter((_, index) => request.keys[index]!.condition !== undefined);
    if (checked.every(({ changes }) => changes.length === 0)) continue;
    if (checked.some(({ name }) => hasRival(name))) continue;
    const found = checked.map(({ key, state }) => ({ key, entry: state! }));
    if (bytesOf(found) <= refusalBytesMax) entries.set(part, found);
  }
  return entries;
}

function bytesOf(entries: readonly CheckedEntry[]): number {
  return entries.reduce(
    (bytes, { key, entry }) => bytes + recordOverheadBytes + key.length + (entry.value?.length ?? 0),
    0,
  );
}
