import { compareVersions, type Version } from '@kv/hlc';
import type { ApplyResults, RecordView, StorageEngine } from '@kv/storage';

import { keepingInstead, rewritten, viewsOf } from './changed-records.js';
import type { DeliberateBug } from './deliberate-bug.js';
import { answering, changed, deciding, keeping, replicaOver, storing } from './seams.js';

/** Makes an engine hide that some of the records that it takes are below a promise. */
export function hidingPromise(
  isHidden: (met: {
    promise: Version;
    kind: ReturnType<ApplyResults['kindAt']>;
    record: RecordView;
  }) => boolean,
) {
  return (engine: StorageEngine): Pick<StorageEngine, 'apply'> => ({
    apply: (records, options) => {
      const results = engine.apply(records, options);
      const views = viewsOf(records);
      return changed(results, {
        promiseAt: (index) => {
          const promise = results.promiseAt(index);
          return promise && !isHidden({ promise, kind: results.kindAt(index), record: views[index]! })
            ? promise
            : undefined;
        },
      });
    },
  });
}

/** Makes an engine hide the promises that it found at its start. */
function forgettingPromises(engine: StorageEngine): Partial<StorageEngine> {
  const { promises } = engine;
  const lost = Array.from(promises.open(), ({ ballot }) => ballot);
  const isLost = (ballot: Version): boolean => lost.some((each) => compareVersions(each, ballot) === 0);
  const get: typeof promises.get = (key, keyHash) => {
    const promise = promises.get(key, keyHash);
    return promise && !isLost(promise.ballot) ? promise : undefined;
  };
  return { ...hidingPromise(({ promise }) => isLost(promise))(engine), promises: changed(promises, { get }) };
}

const withoutPromises = ({ promises }: StorageEngine): Partial<StorageEngine> => ({
  promises: changed(promises, { size: 0, open: () => [] }),
});

/** Bugs in how owners keep their promises. */
export const promiseBugs: readonly DeliberateBug[] = [
  {
    name: 'promise-lost-in-restart',
    breaks: 'after a restart an owner acknowledges writes below a ballot that it had promised',
    rule: 'Ballots',
    checker: 'compare-and-set',
    profile: 'updates-races',
    composition: storing(forgettingPromises),
  },
  {
    name: 'renewal-is-a-new-version',
    breaks: 'a ballot that changes nothing gives the entry a new version, so a read spoils a condition',
    rule: 'Accept',
    checker: 'no-phantom',
    profile: 'updates-races',
    composition: keeping(
      keepingInstead((record) => (record.isRenewed ? rewritten(record, { version: record.stamp }) : record)),
    ),
  },
  {
    name: 'stored-below-a-promise',
    breaks: 'an owner acknowledges a record below its promise, and the ballot then overwrites it',
    rule: 'Promises',
    checker: 'compare-and-set',
    profile: 'updates-races',
    composition: keeping(hidingPromise(({ kind }) => kind === 'stored')),
  },
  {
    name: 'promised-counts-for-two-owners',
    breaks: 'an owner tells a client that it stored a write below its promise',
    rule: 'Promises',
    checker: 'compare-and-set',
    profile: 'updates-calm',
    composition: deciding({
      countsForClient: ({ kind }) => kind === 'stored' || kind === 'already' || kind === 'promised',
    }),
  },
  {
    name: 'promise-hidden-from-reads',
    breaks: 'a read returns a record below a promise, and the ballot takes it back',
    rule: 'Strong reads',
    checker: 'compare-and-set',
    profile: 'updates-races',
    composition: answering((ports, sound) => {
      const silent = replicaOver(ports, withoutPromises);
      return { readBatch: (batch) => (batch.ballots === undefined ? silent : sound).readBatch(batch) };
    }),
  },
  {
    name: 'promise-hidden-from-scans',
    breaks: 'a strong scan lists an entry below a promise, which never takes effect',
    rule: 'Strong reads',
    checker: 'compare-and-set',
    profile: 'updates-races',
    composition: answering((ports) => {
      const silent = replicaOver(ports, withoutPromises);
      return {
        scanPartition: (operation) => silent.scanPartition(operation),
        readRange: (operation) => silent.readRange(operation),
      };
    }),
  },
  {
    name: 'newer-record-ends-promise',
    breaks:
      'an owner answers "newer" below its promise, and so acknowledges a write that the ballot has passed over',
    rule: 'Promise retention',
    checker: 'serial-order',
    profile: 'transactions-rivals',
    composition: keeping(hidingPromise(({ kind }) => kind === 'newer')),
  },
];
