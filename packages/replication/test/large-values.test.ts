import { describe, expect, it } from '@jest/globals';
import { isCommitTooLarge } from '@kv/arguments';
import { timestampOf, type Version } from '@kv/hlc';

import { commitBytesAtOnce } from '../src/limits.js';
import { inTime } from './model/cluster.js';
import { createCommittingCluster, requestOf } from './model/committing-cluster.js';

const large = 'x'.repeat(500_000);
const keys = Array.from({ length: 27 }, (_, index) => `k${index}`);
const writesOf = (value: string | undefined) => Object.fromEntries(keys.map((key) => [key, value]));
/** The writes of one turn may still be in flight at an owner when the next turn begins. */
const bytesAtOnceMax = 2 * (commitBytesAtOnce + large.length);

describe.each([
  ['is their home', [2, 1, 3]],
  ['holds no copies of them', [1, 3, 4]],
])('rule *Prepare*: a commit on large values, whose coordinator %s,', (_, owners) => {
  /** Each write takes 20 ms of virtual time, and `work` has the most bytes that any owner was writing at once. */
  async function filled() {
    const cluster = await createCommittingCluster({ members: 4, owners });
    const checks: Record<string, Version> = {};
    for (const key of keys) checks[key] = (await cluster.put(key, large)).version;
    await cluster.pass(30);
    const work = { bytesAtOnce: 0 };
    for (const { replica } of cluster.members) {
      const write = replica.writeBatch.bind(replica);
      let bytes = 0;
      replica.writeBatch = async (batch) => {
        bytes += batch.records.length;
        work.bytesAtOnce = Math.max(work.bytesAtOnce, bytes);
        await new Promise<void>((resolve) => cluster.timers.after(20, resolve));
        bytes -= batch.records.length;
        return write(batch);
      };
    }
    return { cluster, checks, work };
  }

  it.each([
    ['deletes', undefined],
    ['overwrites', 'new'],
  ])('%s them a few at a time, and tells their bytes', async (_, value) => {
    const { cluster, work } = await filled();
    // The client's bound passes during the first turn.
    const upperBound = timestampOf(cluster.clock.nowMs() + 10);
    const commit = cluster.send({ ...requestOf({ writes: writesOf(value) }), upperBound });
    expect(await inTime(cluster, commit)).toMatchObject({ applied: true });
    await cluster.pass(500);
    expect(cluster.unsettled()).toEqual([0, 0, 0, 0]);
    expect(await cluster.get('k26')).toBe(value);
    expect(work.bytesAtOnce).toBeLessThan(bytesAtOnceMax);
  });

  it('writes nothing if it only checks them', async () => {
    const { cluster, checks, work } = await filled();
    expect(await cluster.commit({ checks })).toMatchObject({ applied: true });
    expect(work.bytesAtOnce).toBe(0);
  });

  it('is refused as too large if its time ends, and puts them back a few at a time', async () => {
    const { cluster, checks, work } = await filled();
    const commit = cluster.send(requestOf({ writes: writesOf(undefined) }), { timeoutMs: 70 });
    const error = await inTime(cluster, commit).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({
      outcome: 'not-applied',
      message: expect.stringContaining('to copy the values'),
    });
    expect(isCommitTooLarge(error)).toBe(true);
    await cluster.pass(500);
    expect(cluster.unsettled()).toEqual([0, 0, 0, 0]);
    expect(await cluster.commit({ checks })).toMatchObject({ applied: true });
    expect(work.bytesAtOnce).toBeLessThan(bytesAtOnceMax);
  });

  it('is not called too large if its owners stop answering', async () => {
    const { cluster } = await filled();
    const commit = cluster.send(requestOf({ writes: writesOf(undefined) }));
    await cluster.pass(30);
    for (const member of cluster.members) member.writeLink = 'hangs';
    await expect(inTime(cluster, commit)).rejects.toMatchObject({ code: 'timeout', outcome: 'not-applied' });
  });
});
