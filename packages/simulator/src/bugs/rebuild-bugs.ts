import type { LocalReplicaPorts, Replica } from '@kv/replication';
import type { RecordView, StorageEngine } from '@kv/storage';

import type { DeliberateBug } from './deliberate-bug.js';
import { answering, deciding, replacing, replicaOver, storing } from './seams.js';

/** Creates a replica that ignores that it lost data. */
const unsuspecting = (ports: LocalReplicaPorts): Replica =>
  replicaOver({ ...ports, view: { ...ports.view, isAdmitted: () => true } }, () => ({
    suspectPartitions: new Set<number>(),
  }));

const buckets = 16;

/**
 * Computes a digest that ignores tombstones. Like the real one, it has two words for each bucket of hashes.
 */
function digestOf(records: Iterable<{ readonly record: RecordView }>): Uint32Array {
  const words = new Uint32Array(2 * buckets);
  for (const { record } of records) {
    if (record.tombstone) continue;
    const place = 2 * (record.keyHash & (buckets - 1));
    for (const byte of record.bytes) words[place] = Math.imul(words[place]!, 31) + byte;
    words[place + 1]! += record.bytes.length;
  }
  return words;
}

function withoutMarks(engine: StorageEngine): Partial<StorageEngine> {
  void engine.clearSuspect([...engine.suspectPartitions]).catch(() => undefined);
  return {};
}

/** Bugs in replicas that lost data, in the coordinators that count on them, and in anti-entropy. */
export const rebuildBugs: readonly DeliberateBug[] = [
  {
    name: 'suspect-ack-counted',
    breaks: 'a replica that lost its disk acknowledges writes before it is rebuilt',
    rule: 'Suspects',
    checker: 'previous',
    profile: 'lost-disks',
    composition: answering((ports) => {
      const replica = unsuspecting(ports);
      return { writeBatch: (batch) => replica.writeBatch(batch) };
    }),
  },
  {
    name: 'suspect-read-counted',
    breaks: 'a replica that lost its disk answers reads before it is rebuilt',
    rule: 'Suspects',
    checker: 'visible',
    profile: 'lost-disks',
    composition: answering((ports) => {
      const replica = unsuspecting(ports);
      return { readBatch: (batch) => replica.readBatch(batch) };
    }),
  },
  {
    name: 'rebuild-from-one-peer',
    breaks: 'a replica that lost its disk counts again when it was filled from one other owner',
    rule: 'Suspects',
    checker: 'visible',
    profile: 'lost-disks',
    composition: deciding({ isRebuilt: ({ merged, others }) => merged >= Math.min(1, others) }),
  },
  {
    name: 'suspect-mark-lost',
    breaks: 'a replica forgets at a restart that it was not rebuilt yet',
    rule: 'Suspects',
    checker: 'visible',
    profile: 'lost-disks',
    composition: storing(withoutMarks),
  },
  {
    name: 'second-loss-stalls-rebuild',
    breaks:
      'after a further loss, a rebuild takes every clearing of marks for outdated, and begins no more partitions',
    rule: 'Suspects',
    checker: 'convergent',
    profile: 'loss-in-rebuild',
    ...replacing(
      {
        file: 'replication/rebuild/rebuilder.js',
        code: 'while (this.#rebuilt.length > 0',
        instead: 'const firstLife = this.#life; while (this.#rebuilt.length > 0',
      },
      {
        file: 'replication/rebuild/rebuilder.js',
        code: 'if (life !== this.#life)',
        instead: 'if (firstLife !== this.#life)',
      },
    ),
  },
  {
    name: 'lost-copies-served',
    breaks: 'owners merge what is left of a partition and serve it, however many of its copies were lost',
    rule: 'Lost copies',
    checker: 'visible',
    profile: 'lost-copies',
    composition: deciding({ isInDoubt: () => false }),
  },
  {
    name: 'two-damaged-copies-refused',
    breaks: 'owners refuse a partition once a write quorum of its copies is damaged, although one is whole',
    rule: 'Lost copies',
    checker: 'refusal',
    profile: 'lost-copies',
    composition: deciding({
      isInDoubt: (copies, writeQuorum) =>
        copies.filter(({ isDamaged, hasLostDisk }) => isDamaged || hasLostDisk).length >= writeQuorum,
    }),
  },
  {
    name: 'old-copies-served',
    breaks: 'an old copy of a disk counts as a crash, so two of them merge and serve older values',
    rule: 'Lost copies',
    checker: 'visible',
    profile: 'old-copies',
    ...replacing({
      file: 'node/membership/views/view-keeper.js',
      code: 'return oldCopyIn > intactIn;',
      instead: 'return false;',
    }),
  },
  {
    name: 'unjudged-copy-merged',
    breaks: 'an old copy is rebuilt from another one that has not heard its verdict yet',
    rule: 'Lost copies',
    checker: 'refusal',
    profile: 'old-copies',
    ...replacing({
      file: 'replication/repair/background.js',
      code: 'membership.isOutdated?.(shown) === true',
      instead: 'false',
    }),
  },
  {
    name: 'sources-judged-once',
    breaks: 'a source still counts for a rebuild after it has turned out to be an old copy',
    rule: 'Lost copies',
    checker: 'refusal',
    profile: 'hidden-old-copies',
    ...replacing({
      file: 'replication/rebuild/partition-rebuild.js',
      code: 'this.#forgetOutdated();',
      instead: '',
    }),
  },
  {
    name: 'sources-judged-without-memories',
    breaks: 'a rebuild ends before the member has heard what its sources remember of each other',
    rule: 'Lost copies',
    checker: 'refusal',
    profile: 'hidden-old-copies',
    ...replacing({
      file: 'replication/rebuild/partition-rebuild.js',
      code: 'membership.hasMemoriesOf?.(member) === false',
      instead: 'false',
    }),
  },
  {
    name: 'unjudged-copy-repairs',
    breaks: 'an old copy repairs a peer before that peer has judged its directory',
    rule: 'Lost copies',
    checker: 'resurrection',
    profile: 'hidden-old-copies',
    ...replacing({
      file: 'replication/repair/anti-entropy.js',
      code: 'membership.hasMemoriesOf?.(member) === false',
      instead: 'membership === undefined',
    }),
  },
  {
    name: 'old-copies-admit-each-other',
    breaks: 'two old copies count in quorums before the owner that remembers them has answered',
    rule: 'Incarnations',
    checker: 'refusal',
    profile: 'old-copies',
    ...replacing({
      file: 'replication/admission/admission-core.js',
      code: 'voters.peers.some(isAwaited)',
      instead: 'false',
    }),
  },
  {
    name: 'power-cut-is-old-copy',
    breaks:
      'a log that a second power cut has shortened counts as an old copy, so the partitions are refused',
    rule: 'Lost copies',
    checker: 'refusal',
    profile: 'old-copies',
    ...replacing({
      file: 'replication/admission/directory.js',
      code: 'hasOnlyShorterLog && wasAllSuspect',
      instead: 'false',
    }),
  },
  {
    name: 'snapshot-is-power-cut',
    breaks: 'a snapshot that starts on a new machine counts as a crash, so two of them serve older values',
    rule: 'Synced length',
    checker: 'refusal',
    profile: 'volume-snapshots',
    ...replacing({
      file: 'replication/admission/synced-log.js',
      code: 'openedSequence < syncedByOthers(remembered, shown.openingId)',
      instead: 'false',
    }),
  },
  {
    name: 'unsynced-length-remembered',
    breaks: 'a member shows unsynced batches as synced, so a power cut counts as an old copy',
    rule: 'Synced length',
    checker: 'refusal',
    profile: 'volume-snapshots',
    ...replacing({
      file: 'node/membership/admission/membership-status.js',
      code: 'sequence: syncedSequence',
      instead: 'sequence: logSequence',
    }),
  },
  {
    name: 'old-incarnation-counted',
    breaks: 'what a replica acknowledged before it lost its disk counts after it was rebuilt',
    rule: 'Incarnations',
    checker: 'durable',
    profile: 'late-answers',
    composition: deciding({ countsIncarnation: () => true }),
  },
  {
    name: 'digest-ignores-deletes',
    breaks: 'replicas that differ only in deletes are considered equal',
    rule: 'anti-entropy',
    checker: 'convergent',
    profile: 'deletes',
    composition: storing((engine) => ({
      digest: (partition) => digestOf(engine.scanPartition(partition)),
    })),
  },
];
