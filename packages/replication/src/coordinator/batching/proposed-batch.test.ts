import { describe, expect, it } from '@jest/globals';

import { bytes, inTime } from '../../../test/model/cluster.js';
import { recordAt, version } from '../../../test/model/core-harness.js';
import { createProposingCluster, newerRecord, storeAt } from '../../../test/model/proposing-cluster.js';

const proposed = version(20);

describe('a write with a proposed version', () => {
  it('is stored by all owners without a read, and returns the previous value', async () => {
    const { a, b, c, propose, held } = await createProposingCluster();
    await storeAt([a, b, c], recordAt(10, { value: 'old' }));
    const result = await propose(proposed);
    expect(result).toMatchObject({ version: proposed, previous: { kind: 'value', value: bytes('old') } });
    expect(result.declined).toBeUndefined();
    expect(held()).toEqual(['proposed', 'proposed', 'proposed']);
    expect([a, b, c].map(({ arrived }) => arrived.read)).toEqual([0, 0, 0]);
    expect(a.coordinator.counters()).toMatchObject({ fastWrites: 1, ticketWrites: 0 });
  });

  it('is not stored by its coordinator while no other owner has answered', async () => {
    const { cluster, b, c, submit, held } = await createProposingCluster();
    b.writeLink = c.writeLink = 'hangs';
    void submit('k', proposed);
    await cluster.settle();
    expect(held()).toEqual([undefined, 'proposed', 'proposed']);
  });

  it('needs only one other owner', async () => {
    const { a, c, propose, held } = await createProposingCluster();
    c.writeLink = 'hangs';
    expect(await propose(proposed)).toMatchObject({ version: proposed, previous: { kind: 'none' } });
    expect(held()[0]).toBe('proposed');
    expect(a.coordinator.counters().recoveredWrites).toBe(0);
  });

  it("is declined and sent to nobody if the coordinator's copy is newer", async () => {
    const { a, propose, held } = await createProposingCluster();
    await storeAt([a], newerRecord());
    expect((await propose(proposed)).declined).toBe('unstored');
    expect(held()).toEqual(['newer', undefined, undefined]);
  });

  it('is declined and stored nowhere if one other owner has a newer record and the second is down', async () => {
    const { b, c, propose, held } = await createProposingCluster();
    await storeAt([b], newerRecord());
    c.link = 'down';
    expect((await propose(proposed)).declined).toBe('unstored');
    expect(held()).toEqual([undefined, 'newer', undefined]);
  });

  it('is refused by an owner that is a suspect, and by one with a higher promise', async () => {
    const { b, c, propose, held } = await createProposingCluster({ damage: 'rebuild' });
    await b.engine.beginIncarnation(3);
    c.engine.promises.keep(bytes('k'), version(30));
    expect((await propose(proposed)).declined).toBe('contended');
    expect(held()).toEqual([undefined, undefined, undefined]);
  });

  it('is recovered, and not declined, if the answer of an owner is lost', async () => {
    const { a, b, c, propose, held } = await createProposingCluster();
    b.writeLink = 'lost';
    c.writeLink = 'down';
    const outcome = await propose(proposed).catch((error: unknown) => error);
    expect(outcome).toMatchObject({ outcome: 'unknown' });
    expect(held()[1]).toBe('proposed');
    expect(a.coordinator.counters()).toMatchObject({ recoveredWrites: 1, declinedWrites: 0 });
  });

  it('is declined where two owners are no majority', async () => {
    const { propose, held } = await createProposingCluster({ members: 5, owners: [1, 2, 3, 4, 5] });
    expect((await propose(proposed)).declined).toBe('unstored');
    expect(held()).toEqual([undefined, undefined, undefined]);
  });
});

describe('a batch of proposed versions', () => {
  it('gives the local replica only the proven records, and each write its own previous value', async () => {
    const { cluster, a, b, c, submit, held } = await createProposingCluster({ partitions: 1 });
    await storeAt([b, c], newerRecord('overtaken'));
    await storeAt([a, b], recordAt(10, { key: 'last', value: 'old' }));
    c.link = 'down';
    const keys = ['first', 'overtaken', 'last'];
    const results = await inTime(
      cluster,
      Promise.all(keys.map((key, index) => submit(key, version(20 + index)))),
    );
    expect(results).toMatchObject([
      { version: version(20), previous: { kind: 'none' } },
      { declined: 'unstored' },
      { version: version(22), previous: { kind: 'value', value: bytes('old') } },
    ]);
    expect(keys.map((key) => held(key)[0])).toEqual(['proposed', undefined, 'proposed']);
    expect([a, b].map(({ arrived }) => arrived.write)).toEqual([1, 1]);
  });
});
