import { describe, expect, it } from '@jest/globals';

import { bytes, inTime } from '../../../test/model/cluster.js';
import { at, recordAt, version } from '../../../test/model/core-harness.js';
import { createProposingCluster, newerRecord, storeAt } from '../../../test/model/proposing-cluster.js';

const proposed = version(20);
const proposedRecord = recordAt(20, { value: 'proposed' });

describe('a proposed version that its client repeats', () => {
  it('is stored as a ticket if a read finds nothing newer', async () => {
    const { a, b, c, propose, held } = await createProposingCluster();
    await storeAt([a, b, c], recordAt(10));
    const result = await propose(proposed, 'repeated');
    expect([result.version, result.declined]).toEqual([proposed, undefined]);
    expect(held().filter((value) => value === 'proposed').length).toBeGreaterThanOrEqual(2);
  });

  it('is acknowledged if an owner has stored it before a newer record came', async () => {
    const { a, b, c, propose, held } = await createProposingCluster();
    await storeAt([b], proposedRecord);
    await storeAt([a, b, c], newerRecord());
    c.link = 'down';
    const result = await propose(proposed, 'repeated');
    expect([result.version, result.declined]).toEqual([proposed, undefined]);
    expect(held()).toEqual(['newer', 'newer', 'newer']);
  });

  it('is void if a quorum holds a newer record and has never seen it', async () => {
    const { a, b, c, propose } = await createProposingCluster();
    await storeAt([a, b], newerRecord());
    c.link = 'down';
    expect((await propose(proposed, 'repeated')).declined).toBe('void');
  });

  it('is acknowledged if an update has built on the copy of an owner that is now down', async () => {
    const { cluster, a, b, c, propose } = await createProposingCluster();
    await storeAt([b], recordAt(20, { value: '7' }));
    c.link = 'down';
    const update = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
    const receiptId = new Uint8Array(16).fill(1);
    await inTime(cluster, a.coordinator.update({ key: bytes('k'), update, receiptId }));
    b.link = 'down';
    c.link = 'up';
    const result = await propose(proposed, 'repeated');
    expect([result.version, result.declined]).toEqual([proposed, undefined]);
  });

  it('ends unknown if the owners got the newer record before their memory began', async () => {
    const { a, b, c, propose } = await createProposingCluster();
    for (const { engine } of [a, b, c]) engine.apply([newerRecord()]);
    await expect(propose(proposed, 'repeated')).rejects.toMatchObject({ outcome: 'unknown' });
  });

  it('is not acknowledged below a delete that was purged, although a later put has left a mark', async () => {
    const { cluster, a, b, c, submit } = await createProposingCluster();
    await storeAt([a, b, c], recordAt(50, { tombstone: true }));
    for (const { engine } of [a, b, c]) {
      await engine.purging.enter(at(60));
      engine.purging.discard(bytes('k'));
    }
    // The recovery's read finds no record. If it took that for a proof, the put would arrive while the ticket waits for these owners.
    b.writeLink = c.writeLink = 'hangs';
    const outcome = submit('k', proposed, 'repeated').catch((error: unknown) => error);
    await cluster.timers.advanceAsync(20);
    b.writeLink = c.writeLink = undefined;
    await storeAt([a, b, c], recordAt(90, { operationId: new Uint8Array(16).fill(2) }));
    expect(await inTime(cluster, outcome)).toMatchObject({ outcome: 'unknown' });
  });

  it('ends unknown without a quorum', async () => {
    const { b, c, propose } = await createProposingCluster();
    b.link = c.link = 'down';
    await expect(propose(proposed, 'repeated')).rejects.toMatchObject({ outcome: 'unknown' });
  });
});
