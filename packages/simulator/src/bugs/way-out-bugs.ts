import type { Remedy } from '@kv/doctor';

import type { DeliberateBug } from './deliberate-bug.js';
import { replacing, storing } from './seams.js';

const soundNodes = { composition: () => ({}) };

function neverAdvising(...actions: readonly Remedy['action'][]): NonNullable<DeliberateBug['finding']> {
  return ({ remedies = [], ...finding }) => ({
    ...finding,
    remedies: remedies.filter(({ action }) => !actions.includes(action)),
  });
}

/** Bugs that show only when memory is full or a majority is lost. */
export const wayOutBugs: readonly DeliberateBug[] = [
  {
    name: 'recover-never-advised',
    breaks: 'doctor tells the operator to start machines that are gone, and nothing else',
    rule: 'Voters',
    checker: 'way-out',
    profile: 'lost-majority',
    ...soundNodes,
    finding: neverAdvising('recover'),
  },
  {
    name: 'room-never-advised',
    breaks: 'doctor knows no remedy for a full memory',
    rule: 'Transfer',
    checker: 'way-out',
    profile: 'full',
    ...soundNodes,
    finding: neverAdvising('add-memory', 'add-node'),
  },
  {
    name: 'doubts-not-announced',
    breaks: 'recover does not name the partitions that may lack their latest writes',
    rule: 'Voters',
    checker: 'way-out',
    profile: 'lost-majority',
    ...soundNodes,
    announcement: ({ lostPartitions }) => ({ lostPartitions, doubtfulPartitions: [] }),
  },
  {
    name: 'too-much-announced',
    breaks: 'recover gives up partitions of which a copy is left',
    rule: 'Voters',
    checker: 'way-out',
    profile: 'lost-majority',
    ...soundNodes,
    announcement: ({ lostPartitions, doubtfulPartitions }) => ({
      lostPartitions: [...lostPartitions, ...doubtfulPartitions],
      doubtfulPartitions: [],
    }),
  },
  {
    name: 'survivors-share-nothing',
    breaks: 'no owner merges a partition, so a recovery loses what the survivors had',
    rule: 'Transfer',
    checker: 'way-out',
    profile: 'lost-majority',
    ...replacing({
      file: 'replication/rebuild/transfer.js',
      code: 'joint?.next.includes(self) === true',
      instead: 'false',
    }),
  },
  {
    name: 'no-room-for-repairs',
    breaks: 'a full replica refuses write-backs and merges as it refuses puts',
    rule: 'Write-back',
    checker: 'full',
    profile: 'full',
    composition: storing((engine) => ({
      apply: (records, options) => engine.apply(records, { ...options, isRepair: false }),
    })),
  },
  {
    name: 'filling-up-not-noticed',
    breaks: 'members report almost no memory use, so a newcomer that cannot hold its share becomes an owner',
    rule: 'Transfer',
    checker: 'full',
    profile: 'full',
    composition: storing((engine) => ({
      stats: () => ({ ...engine.stats(), memoryUsedBytes: 1 }),
    })),
  },
];
