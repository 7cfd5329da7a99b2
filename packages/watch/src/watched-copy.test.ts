import { expect, it } from '@jest/globals';
import type { Timestamp } from '@kv/hlc';

import { WatchedCopy } from './watched-copy.js';

const versionOf = (timestamp: number) => ({ timestamp: timestamp as Timestamp, node: 1 });

function told(
  copy: WatchedCopy,
  entries: Record<string, number>,
  { gone = [] as string[], syncedAtMs = 0 } = {},
) {
  const page = {
    entries: Object.entries(entries).map(([key, timestamp]) => ({
      ...{ key: Buffer.from(key), value: Buffer.from('v'), version: versionOf(timestamp), expiresAtMs: 0 },
    })),
    gone: gone.map((key) => Buffer.from(key)),
    syncedAtMs,
  };
  return copy
    .eventsOf(page)
    .map((event) => ('key' in event ? `${event.type} ${String(event.key)}` : event.type));
}

it('rule *Gaps*: leaves out what changes nothing', () => {
  const copy = new WatchedCopy();
  copy.beginListing();
  expect(told(copy, { a: 1 }, { gone: ['never'], syncedAtMs: 1 })).toEqual(['put a', 'synced']);
  expect(told(copy, { a: 1 })).toEqual([]);
  expect(told(copy, { a: 2 })).toEqual(['put a']);
  expect(told(copy, {}, { gone: ['a'] })).toEqual(['gone a']);
  expect(told(copy, {}, { gone: ['a'], syncedAtMs: 2 })).toEqual(['synced']);
});

it('rule *Gaps*: at the first mark of a listing, tells the keys that it has not named as gone', () => {
  const copy = new WatchedCopy(['same', 'changed', 'deleted'].map((key) => [Buffer.from(key), versionOf(1)]));
  copy.beginListing();
  expect(told(copy, { same: 1, changed: 2, new: 2 })).toEqual(['put changed', 'put new']);
  expect(told(copy, {}, { syncedAtMs: 1 })).toEqual(['gone deleted', 'synced']);
  expect(told(copy, {}, { syncedAtMs: 2 })).toEqual(['synced']);
});

it('rule *Gaps*: what a listing that broke off has named does not count for the next one', () => {
  const copy = new WatchedCopy();
  copy.beginListing();
  told(copy, { a: 1, b: 1 });
  copy.beginListing();
  expect(told(copy, { b: 1 }, { syncedAtMs: 1 })).toEqual(['gone a', 'synced']);
});
