import type { NodeComposition } from '@kv/node';
import type { JointOwners } from '@kv/replication';

import type { DeliberateBug } from './deliberate-bug.js';
import { deciding, replacing, viewing } from './seams.js';

/** Makes coordinators use only one half of a joint view. */
function countingOnly(half: keyof JointOwners): () => NodeComposition {
  return () => ({
    coordinated: ({ placement, ...view }) => ({
      ...view,
      placement: {
        ...placement,
        owners: (partition) => placement.joint?.(partition)?.[half] ?? placement.owners(partition),
        joint: () => undefined,
      },
    }),
  });
}

/** Bugs in how members join and leave. */
export const memberBugs: readonly DeliberateBug[] = [
  {
    name: 'old-owners-alone',
    breaks: 'during a change reads and writes need a quorum of the old owners only',
    rule: 'Joint quorums',
    checker: 'transfer',
    profile: 'growth',
    composition: countingOnly('old'),
  },
  {
    name: 'new-owners-alone',
    breaks: 'during a change reads and writes need a quorum of the new owners only',
    rule: 'Joint quorums',
    checker: 'visible',
    profile: 'members',
    composition: countingOnly('next'),
  },
  {
    name: 'transfer-from-one-source',
    breaks: 'a new owner merges from one old owner instead of a quorum',
    rule: 'Transfer',
    checker: 'transfer',
    profile: 'growth',
    composition: deciding({ isRebuilt: ({ mergedUnsuspected }) => mergedUnsuspected > 0 }),
  },
  {
    name: 'staying-owner-not-merged',
    breaks: 'an owner that keeps a partition does not merge it',
    rule: 'Transfer',
    checker: 'transfer',
    profile: 'growth',
    ...replacing({
      file: 'replication/rebuild/transfer.js',
      code: 'joint?.next.includes(self) === true',
      instead: 'joint?.next.includes(self) === true && !joint.old.includes(self)',
    }),
  },
  {
    name: 'newcomer-not-merged',
    breaks: 'an owner that is added counts without having merged',
    rule: 'Transfer',
    checker: 'visible',
    profile: 'growth',
    ...replacing({
      file: 'replication/rebuild/transfer.js',
      code: 'joint?.next.includes(self) === true',
      instead: 'joint?.next.includes(self) === true && joint.old.includes(self)',
    }),
  },
  {
    name: 'change-never-given-up',
    breaks: 'a partition without a quorum of new owners waits for ever',
    rule: 'Transfer',
    checker: 'available',
    profile: 'newcomers',
    ...replacing({
      file: 'membership/planner.js',
      code: '!view.isRecovery && isOverdue',
      instead: 'false',
    }),
  },
  {
    name: 'two-changes-at-once',
    breaks: 'a change begins while another is under way',
    rule: 'Transfer',
    checker: 'views',
    profile: 'members',
    composition: viewing({ isStable: () => true }),
  },
  {
    name: 'joint-view-not-durable',
    breaks: 'a transfer is served under a view that a restart forgets',
    rule: 'Epochs',
    checker: 'views',
    profile: 'members',
    ...replacing({
      file: 'node/start/open-stores.js',
      code: 'await writeViewFile(',
      instead: 'if (state.view.next === undefined) await writeViewFile(',
    }),
  },
  {
    name: 'newcomers-decide',
    breaks: 'the end of a change needs a majority of the new voters too',
    rule: 'Voters',
    checker: 'available',
    profile: 'newcomers',
    composition: viewing({ electorates: ({ layout, next = layout }) => [layout.voters, next.voters] }),
  },
  {
    name: 'accepted-view-ignored',
    breaks: 'a proposer keeps its own view although another was accepted',
    rule: 'Voters',
    checker: 'views',
    profile: 'members',
    composition: viewing({ proposal: (own) => own }),
  },
  {
    name: 'number-given-twice',
    breaks: 'a newcomer gets the number above the highest that is in use',
    rule: 'Voters',
    checker: 'views',
    profile: 'members',
    ...replacing({
      file: 'membership/successors.js',
      code: 'number = view.nextNumber;',
      instead: 'number = 1 + Math.max(...view.members.map((member) => member.number));',
    }),
  },
];
