import { describe, expect, it } from '@jest/globals';
import { hashKey, partitionOfHash, type RecordView } from '@kv/storage';

import { at, facts, recordAt } from '../../test/model/core-harness.js';
import { PageOfBytes } from '../messages/page-of-bytes.js';
import { Ownership } from './ownership.js';
import { createScanCore } from './scan-core.js';

const partitions = 4;
const members = [1, 2, 3, 4];
/** Each partition lies on all members but one. */
const ownership = new Ownership(
  { self: 3, owners: (partition) => members.filter((member) => member !== partition + 1) },
  partitions,
);

const partitionOf = ({ key }: RecordView): number => partitionOfHash(hashKey(key), partitions);
const all = Array.from({ length: 40 }, (_, index) =>
  recordAt(5, { key: `k${String(index).padStart(2, '0')}` }),
);

interface Page {
  readonly more?: boolean;
  readonly suspects?: readonly number[];
}

function page(records: readonly RecordView[], { more = false, suspects = [] }: Page = {}): PageOfBytes {
  return new PageOfBytes(Buffer.concat(records.map(({ bytes }) => bytes)), { more, suspects }, facts());
}

/** Returns the records that the member owns. */
const heldBy = (member: number, records = all) =>
  records.filter((record) => partitionOf(record) !== member - 1);

function started(isReverse = false) {
  const core = createScanCore({ owners: ownership.members, ownership, isReverse, required: 2, at: at(100) });
  return { core, effects: core.step({ kind: 'start' }) };
}

type Started = ReturnType<typeof started>;
const answer = ({ core }: Started, from: number, what: PageOfBytes) =>
  core.step({ kind: 'answer', from, round: 1, answer: what });

describe('a page of all partitions', () => {
  it('asks so many members that a quorum of each partition is among them, this one first', () => {
    expect(started().effects).toMatchObject([{ kind: 'fetch', to: [3, 4, 1] }]);
  });

  it('has the keys of all of them in order, and repairs nobody who owns them not', () => {
    const scan = started();
    answer(scan, 3, page(heldBy(3)));
    answer(scan, 4, page(heldBy(4)));
    expect(answer(scan, 1, page(heldBy(1)))).toEqual([
      { kind: 'page', records: all, next: undefined, doubtful: [] },
    ]);
  });

  it('goes down to the first last key, in reverse', () => {
    const scan = started(true);
    const down = [...all].reverse();
    const first = heldBy(3, down).slice(0, 10);
    answer(scan, 3, page(first, { more: true }));
    answer(scan, 4, page(heldBy(4, down)));
    const [merged] = answer(scan, 1, page(heldBy(1, down)));
    const last = first.at(-1)!;
    expect(merged).toMatchObject({ kind: 'page', next: last.key });
    expect(merged?.kind === 'page' && merged.records).toEqual(down.slice(0, down.indexOf(last) + 1));
  });

  it('rule *Suspects*: what a member may have lost is asked of another one', () => {
    const scan = started();
    const lost = page([], { suspects: [0, 1, 2, 3] });
    expect(answer(scan, 3, lost)).toMatchObject([{ kind: 'fetch', to: [2] }]);
    answer(scan, 4, page(heldBy(4)));
    answer(scan, 1, page(heldBy(1)));
    const [merged, ...repairs] = answer(scan, 2, page(heldBy(2)));
    expect(merged).toEqual({ kind: 'page', records: all, next: undefined, doubtful: [] });
    expect(repairs).toEqual([]);
  });

  it('damaged on its way it is no answer, and another member is asked', () => {
    const scan = started();
    const damaged = page(heldBy(3));
    damaged.bytes[40]! ^= 1;
    answer(scan, 3, damaged);
    answer(scan, 4, page(heldBy(4)));
    expect(answer(scan, 1, page(heldBy(1)))).toMatchObject([{ kind: 'fetch', to: [2] }]);
    expect(answer(scan, 2, page(heldBy(2)))).toMatchObject([{ kind: 'page', records: all }]);
  });
});
