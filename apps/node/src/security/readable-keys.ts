/**
 * Scans, ranges and watches of a user who may read some prefixes only. The request is narrowed to one of them at a time. Filtering the answers
 * would not do: the place at which to go on would name other people's keys, and limits would count them.
 */
import { type Identity, startsWith } from '@kv/access';
import { KvError } from '@kv/errors';
import type { Coordinator, RangeRequest, RangeResult, ScanPage, ScanRequest } from '@kv/replication';
import { type KeySelector, selectorName, type WatchPage } from '@kv/watch';

import { noBytes } from '../messages/wire-bytes.js';
import { authorize, type Principal } from './principal.js';

export async function* scanReadable(
  principal: Principal,
  request: ScanRequest,
  scan: Coordinator['scan'],
): AsyncGenerator<ScanPage, void, undefined> {
  const { prefix: wanted = noBytes, after = noBytes, limit = 0 } = request;
  const prefixes = narrowed(principal.identity(), 'scan', wanted);
  const first =
    prefixes.length === 1 || after.length === 0
      ? 0
      : prefixes.findIndex((prefix) => startsWith(after, prefix));
  if (first < 0) throw new KvError('invalid-argument', 'after: expected a key that this scan has given');
  let count = 0;
  for (const [index, prefix] of prefixes.slice(first).entries()) {
    const part = {
      ...request,
      prefix,
      after: index === 0 ? after : noBytes,
      limit: limit === 0 ? 0 : limit - count,
    };
    for await (const { entries, next = entries.at(-1)?.key } of scan(part)) {
      // A scan may take hours, and the right may be taken away meanwhile.
      for (const { key } of entries) authorize(principal.identity(), 'scan', key);
      count += entries.length;
      if (next !== undefined) yield { entries, next };
    }
    if (limit !== 0 && count >= limit) return;
  }
  yield { entries: [], next: undefined };
}

export async function rangeReadable(
  who: Identity,
  request: RangeRequest,
  range: Coordinator['range'],
): Promise<RangeResult> {
  const { from, before, reverse } = request;
  const parts = readablePrefixes(who).flatMap((prefix) => partOf(request, prefix) ?? []);
  const [part, following] = reverse ? parts.reverse() : parts;
  // Without a readable part, the range is either forbidden or empty.
  if (part === undefined) authorize(who, 'range', from);
  const { entries, rest } = await range({ ...request, ...part });
  for (const { key } of entries) authorize(who, 'range', key);
  // The rest of a part may be empty, and a caller who continued with it could be refused.
  const next = (rest && partOf(rest, noBytes)) ?? following;
  return {
    entries,
    rest: next && (reverse ? { from, before: next.before, reverse } : { from: next.from, before, reverse }),
  };
}

/** The rights are checked again before each page. A watch has one every second, and ends when what it may read has changed. */
export async function* watchReadable(
  principal: Principal,
  wanted: KeySelector,
  watch: (selectors: readonly KeySelector[]) => AsyncIterable<WatchPage>,
): AsyncGenerator<WatchPage, void, undefined> {
  const selectorsOf = (who: Identity): readonly KeySelector[] => {
    if (wanted.isPrefix)
      return narrowed(who, 'watch', wanted.bytes).map((bytes) => ({ bytes, isPrefix: true }));
    authorize(who, 'watch', wanted.bytes);
    return [wanted];
  };
  const namesOf = (selectors: readonly KeySelector[]): string => JSON.stringify(selectors.map(selectorName));
  let checked = principal.identity();
  const selectors = selectorsOf(checked);
  for await (const page of watch(selectors)) {
    const who = principal.identity();
    if (who !== checked && namesOf(selectorsOf(who)) !== namesOf(selectors))
      throw new KvError('unavailable', 'the rights of the user have changed: watch again');
    checked = who;
    yield page;
  }
}

/**
 * Returns the parts of a prefix that the caller may read.
 *
 * @throws the error of `authorize` if there is none
 */
export function narrowed(
  who: Identity,
  action: 'scan' | 'watch' | 'usage' | 'top',
  wanted: Uint8Array,
): readonly Uint8Array[] {
  const within = readablePrefixes(who).filter((prefix) => startsWith(prefix, wanted));
  if (within.length > 0) return within;
  authorize(who, action, wanted);
  return [wanted];
}

function readablePrefixes(who: Identity): readonly Uint8Array[] {
  if (who.kind === 'stranger') return [];
  return who.kind === 'user' ? who.grants.prefixes('read') : [noBytes];
}

/** An empty bound means that the range is open on that side. */
type Bounds = Pick<RangeRequest, 'from' | 'before'>;

/** Returns the part of the range whose keys begin with the prefix, or undefined if that part is empty. */
function partOf(range: Bounds, prefix: Uint8Array): Bounds | undefined {
  // A prefix is UTF-8, which has no byte 0xff, so its last byte can always grow.
  const behind = Uint8Array.from(prefix, (byte, index) => (index === prefix.length - 1 ? byte + 1 : byte));
  const isBelow = (key: Uint8Array, bound: Uint8Array): boolean =>
    bound.length === 0 || Buffer.compare(key, bound) < 0;
  const from = Buffer.compare(range.from, prefix) > 0 ? range.from : prefix;
  const before = behind.length > 0 && isBelow(behind, range.before) ? behind : range.before;
  return isBelow(from, before) ? { from, before } : undefined;
}
