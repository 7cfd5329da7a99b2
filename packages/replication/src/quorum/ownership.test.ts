import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { countOwners } from './consistency-level.js';
import { Ownership } from './ownership.js';

const partitions = 8;
const members = [1, 2, 3, 4, 5];
const replicaSet = fc.shuffledSubarray(members, { minLength: 3, maxLength: 3 });
const row = fc.record({ old: replicaSet, next: fc.option(replicaSet, { nil: undefined, freq: 2 }) });
const suspects = fc.uniqueArray(fc.nat(partitions - 1), { maxLength: 2 });

it('members cover a range exactly if they are a quorum of each partition, old and new', async () => {
  const layouts = fc.array(row, { minLength: partitions, maxLength: partitions });
  const replies = fc.array(fc.tuple(fc.constantFrom(...members), suspects), { minLength: 4 });
  await fc.assert(
    fc.property(layouts, replies, fc.constantFrom(1, 2, 3), (rows, given, required) => {
      const owners = rows.map(({ old, next = [] }) => [...new Set([...old, ...next])]);
      const joints = rows.map(({ old, next }) => next && { old, next });
      const ownership = new Ownership(
        { self: 1, owners: (partition) => owners[partition]!, joint: (partition) => joints[partition] },
        partitions,
      );
      const replied = new Map(given);
      const isCovered = owners.every((all, partition) => {
        const counted = all.filter((owner) => replied.get(owner)?.includes(partition) === false);
        return countOwners(counted, joints[partition]) >= required;
      });
      expect(ownership.isCoveredBy(replied, required)).toBe(isCovered);
    }),
    { numRuns: 500 },
  );
});
