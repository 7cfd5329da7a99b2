import { compareVersions } from '@kv/hlc';

import { keepingInstead, nowhere, rewritten } from './changed-records.js';
import type { DeliberateBug } from './deliberate-bug.js';
import { changed, deciding, keeping } from './seams.js';

/** Bugs in how a replica stores records and makes them durable. */
export const durabilityBugs: readonly DeliberateBug[] = [
  {
    name: 'ack-before-fsync',
    breaks: 'a replica acknowledges what is not on its disk yet',
    rule: 'Acknowledgement',
    checker: 'durable',
    composition: keeping((engine) => ({
      apply: (records, options) => changed(engine.apply(records, options), { position: nowhere }),
    })),
  },
  {
    name: 'disk-lies',
    breaks: 'fsync reports success without syncing',
    rule: 'Acknowledgement',
    checker: 'durable',
    composition: deciding({}),
    disksLie: true,
  },
  {
    name: 'last-write-by-arrival',
    breaks: 'a replica keeps the record that arrived last instead of the newest one',
    rule: 'Write-back',
    checker: 'no-phantom',
    composition: keeping((engine, { hlc }) =>
      keepingInstead((record) => {
        const held = engine.get(record.key, record.keyHash)?.record;
        const isLate = held !== undefined && compareVersions(held.stamp, record.stamp) > 0;
        // An engine orders by version, so it accepts the late record only under a new one.
        if (!isLate) return record;
        const version = { timestamp: hlc.now(), node: record.stamp.node };
        return rewritten(record, { version, stamp: version });
      })(engine),
    ),
  },
];
