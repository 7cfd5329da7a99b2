import { textOfVersion } from '../version-order.js';
import type { WatchedChange, WatchedMark, WatchHistory } from './watch-history.js';

export function describeWatch({ id, client, keys }: WatchHistory): string {
  return `watch ${id} of ${'key' in keys ? keys.key : `${keys.prefix}*`} (client ${client})`;
}

/** The change is undefined if the watch has had no event for the key. */
export function describeChange(change: WatchedChange | undefined): string {
  if (change === undefined) return 'no event';
  const { key, entry, endedMs } = change;
  const what =
    entry === undefined ? `gone ${key}` : `put ${key} = ${entry.value} ${textOfVersion(entry.version)}`;
  return `${what} at ${endedMs.toFixed(3)}`;
}

export function describeMark({ vouchedMs, endedMs }: WatchedMark): string {
  return `synced for ${vouchedMs.toFixed(3)} at ${endedMs.toFixed(3)}`;
}
