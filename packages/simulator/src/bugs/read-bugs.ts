import { physicalMs, zeroTimestamp } from '@kv/hlc';
import type { RecordView, StoredRecord } from '@kv/storage';

import { keepingInstead, nowhere, rewritten } from './changed-records.js';
import type { DeliberateBug } from './deliberate-bug.js';
import { answering, changed, deciding, keeping, replacing, storing } from './seams.js';

/** This is far more than clocks differ. */
const farMs = 3_000;

const expiringLater = (byMs: number) =>
  keepingInstead((record) =>
    record.expiresAtMs === 0 ? record : rewritten(record, { expiresAtMs: record.expiresAtMs + byMs }),
  );

const shownAtOnce = ({ record }: StoredRecord): StoredRecord => ({ record, position: nowhere });

const takenAsWhole = ({ record, position }: StoredRecord): StoredRecord => ({
  record: record.isRemainder ? changed(record, { isRemainder: false }) : record,
  position,
});

const isLive = ({ expiresAtMs }: RecordView, nowMs: number): boolean =>
  expiresAtMs === 0 || expiresAtMs > nowMs;

/** Bugs in reads and in expiry. */
export const readBugs: readonly DeliberateBug[] = [
  {
    name: 'scan-from-one-replica',
    breaks: 'a scan at QUORUM returns what a single replica holds',
    rule: 'scans',
    checker: 'scans',
    profile: 'lost-disks',
    ...replacing(
      {
        file: 'replication/quorum/scan-core.js',
        code: 'joint) >= required',
        instead: 'joint) >= 1',
      },
      {
        file: 'replication/quorum/scan-core.js',
        code: 'isCoveredBy(members, required)',
        instead: 'isCoveredBy(members, 1)',
      },
    ),
  },
  {
    name: 'expires-too-early',
    breaks: 'a record with a time to live expires seconds before its time',
    rule: 'Expiry',
    checker: 'expiry',
    profile: 'expiry',
    composition: keeping(expiringLater(-farMs)),
  },
  {
    name: 'expires-too-late',
    breaks: 'a record with a time to live is still returned seconds after its expiry',
    rule: 'Expiry',
    checker: 'expiry',
    profile: 'expiry',
    composition: keeping(expiringLater(farMs)),
  },
  {
    name: 'no-write-back',
    breaks: 'a read returns what it found on one replica, and a later one does not find it',
    rule: 'Write-back',
    checker: 'monotonic',
    profile: 'durability',
    composition: deciding({ answersAtOnce: () => true }),
  },
  {
    name: 'read-quorum-minus-one',
    breaks: 'a read is answered by one replica fewer than its level asks for',
    rule: 'Write-back',
    checker: 'visible',
    ...replacing({
      file: 'replication/coordinator/reads/read.js',
      code: 'requiredFor(this.context, read.level)',
      instead: 'Math.max(1, requiredFor(this.context, read.level) - 1)',
    }),
  },
  {
    name: 'agreement-assumed',
    breaks: 'a read returns what the local replica holds, whatever the others show',
    rule: 'Write-back',
    checker: 'visible',
    ...replacing({
      file: 'replication/coordinator/batching/read-batch.js',
      code: '!shows(heard, index, record)',
      instead: 'false',
    }),
  },
  {
    name: 'records-told-apart-by-key',
    breaks: 'a client that asks two owners treats any two records of a key as equal',
    rule: 'Two-owner reads',
    checker: 'visible',
    composition: deciding({ recordIdentity: ({ key }) => key }),
  },
  {
    name: 'reply-from-unsynced',
    breaks: 'a replica shows what is not on its disk yet',
    rule: 'Durable reads',
    checker: 'monotonic',
    profile: 'durability',
    composition: keeping((engine) => ({
      get: (key, keyHash) => {
        const stored = engine.get(key, keyHash);
        return stored && shownAtOnce(stored);
      },
      scanPartition: function* (partition, options) {
        for (const stored of engine.scanPartition(partition, options)) yield shownAtOnce(stored);
      },
    })),
  },
  {
    name: 'expiry-by-own-clock',
    breaks: 'each node judges by its own clock what has expired, whatever others have told',
    rule: 'Expiry',
    checker: 'monotonic',
    profile: 'expiry',
    replacements: [
      {
        file: 'replication/quorum/read-core.js',
        code: 'newest.expiresAtMs === 0',
        instead: 'true',
      },
      {
        file: 'replication/quorum/scan-core.js',
        code: 'latestMs === atMs',
        instead: 'true',
      },
    ],
    composition: answering((_ports, sound) => ({
      readBatch: (batch) => sound.readBatch({ ...batch, at: zeroTimestamp }),
      scanPartition: (operation) => sound.scanPartition({ ...operation, at: zeroTimestamp }),
    })),
  },
  {
    name: 'expired-record-hidden',
    breaks: 'a replica answers "absent" for what its own clock calls expired, and an older value returns',
    rule: 'Expiry',
    checker: 'monotonic',
    profile: 'expiry',
    composition: keeping((engine, { hlc }) => ({
      get: (key, keyHash) => {
        const stored = engine.get(key, keyHash);
        return stored !== undefined && isLive(stored.record, physicalMs(hlc.wallTime())) ? stored : undefined;
      },
      scanPartition: function* (partition, options) {
        for (const stored of engine.scanPartition(partition, options)) {
          if (isLive(stored.record, physicalMs(hlc.wallTime()))) yield stored;
        }
      },
    })),
  },
  {
    name: 'remainder-taken-for-a-record',
    breaks: 'the remainder of an expired record is treated as a record with an empty value',
    rule: 'Expiry',
    checker: 'no-phantom',
    profile: 'expiry',
    composition: storing((engine) => ({
      get: (key, keyHash) => {
        const stored = engine.get(key, keyHash);
        return stored && takenAsWhole(stored);
      },
      scanPartition: function* (partition, options) {
        for (const stored of engine.scanPartition(partition, options)) yield takenAsWhole(stored);
      },
    })),
  },
  {
    name: 'expired-record-dropped',
    breaks: 'deletes and expired records are dropped at the next snapshot, without a proof',
    rule: 'Expiry, Purge rounds',
    checker: 'visible',
    profile: 'deletes',
    composition: () => ({ retainTombstones: false }),
  },
];
