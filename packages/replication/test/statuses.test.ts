/** The status of a transaction is a key that members store and repair like any other, and that no client can meet (rule *Decide*). */
import { describe, expect, it } from '@jest/globals';
import { zeroTimestamp } from '@kv/hlc';
import { hashKey, partitionOfHash } from '@kv/storage';

import { promised } from '../src/coordinator/caller.js';
import type { KeyBounds, RangeResult } from '../src/index.js';
import { keyBytesMax } from '../src/limits.js';
import { anyTime } from '../src/replica/times.js';
import { bytes, createCluster, inTime } from './model/cluster.js';
import { createCommittingCluster } from './model/committing-cluster.js';
import { prefix } from './model/watching-cluster.js';

const none = new Uint8Array(0);
const both = { writes: { x: 'new', y: 'new' } };
const lastKey = new Uint8Array(keyBytesMax).fill(0xff);

/** The commit has settled its keys, and stops before it deletes its status. */
async function withStatus(partitions = 1) {
  const cluster = await createCommittingCluster({ partitions });
  const { statusKey } = await cluster.stopBefore('deletion', both);
  expect(cluster.unsettled()).toEqual([1, 1, 1]);
  return { cluster, statusKey };
}

describe('the status of a transaction', () => {
  it('cannot be named by a client', async () => {
    const { cluster, statusKey: key } = await withStatus();
    const { coordinator } = cluster;
    const { version } = await coordinator.reserve({ key: bytes('x') });
    const write = {
      key,
      value: bytes('forged'),
      ttlMs: 0,
      consistency: 'quorum',
      wantPrevious: false,
    } as const;
    const direct = { ...write, version, leads: true, secondReplica: 2 };
    const results = await Promise.allSettled([
      coordinator.get({ key, consistency: 'quorum' }),
      coordinator.put(write),
      coordinator.delete(write),
      coordinator.reserve({ key }),
      coordinator.update({ key, update: { kind: 'touch', ttlMs: 1 } }),
      coordinator.update({ key, update: { kind: 'read' } }),
      promised((caller) => coordinator.submit.set(write, {}, caller), undefined),
      promised((caller) => coordinator.submit.replicaRead({ key }, {}, caller), undefined),
      promised((caller) => coordinator.submit.replicaWrite(direct, {}, caller), undefined),
      cluster.send({ checks: [], writes: [write] }),
      cluster.send({ checks: [{ key, condition: 'absent' }], writes: [] }),
    ]);
    const reason = { code: 'invalid-argument', message: expect.stringContaining(`${keyBytesMax}`) };
    expect(results).toMatchObject(results.map(() => ({ reason })));
  });

  it('lies in the partition of a written key', async () => {
    const { statusKey } = await withStatus(1_024);
    const partitionOf = (key: Uint8Array) => partitionOfHash(hashKey(key), 1_024);
    expect(partitionOf(statusKey)).toBe(partitionOf(bytes('x')));
  });

  it('is shown to repairs, and taken by the replica that they repair', async () => {
    const { cluster, statusKey } = await withStatus();
    const page = {
      partition: 0,
      prefix: none,
      after: bytes('y'),
      limit: 9,
      bytesMax: 9_999,
      deadlineMs: 100,
    };
    const reply = await cluster.a.replica.scanPartition({ ...page, at: anyTime });
    const [status] = reply.kind === 'page' ? reply.records : [];
    const { replica, engine } = (await createCluster({ partitions: 1, updates: 'forwarded' })).members[0]!;
    const evidence = { purgeFloor: zeroTimestamp, sources: [] };
    await replica.repairBatch({ records: status!.bytes, evidence, deadlineMs: 100 });
    expect(engine.get(statusKey)?.record.version).toEqual(status!.version);
  });

  it.each(['one', 'quorum'] as const)('is in no page or cursor at %s', async (consistency) => {
    const { cluster } = await withStatus();
    const { coordinator } = cluster;
    await coordinator.put({ key: lastKey, value: none, consistency: 'all', wantPrevious: false });
    // This transaction leaves a closed status, and an open promise on a third status.
    await cluster.stopBefore('decide', both);
    await Promise.all([cluster.get('x'), cluster.get('y')]);
    const { statusKey } = await cluster.stopBefore('prepare', both);
    for (const { engine, hlc } of cluster.members)
      engine.promises.keep(statusKey, { timestamp: hlc.current(), node: 1 });

    const met: Uint8Array[] = [];
    for await (const { entries, next } of coordinator.scan({ consistency, limit: 1 }))
      met.push(...entries.map(({ key }) => key), next ?? lastKey);
    for (const reverse of [false, true]) {
      for (let rest: KeyBounds | undefined = { from: none, before: none, reverse }; rest !== undefined;) {
        const page: RangeResult = await inTime(
          cluster,
          coordinator.range({ ...rest, limit: 1, consistency }),
        );
        met.push(...page.entries.map(({ key }) => key));
        rest = page.rest;
        // A range that goes on behind a key begins at that key with a zero byte added.
        expect(Math.max(rest?.from.length ?? 0, rest?.before.length ?? 0)).toBeLessThanOrEqual(
          keyBytesMax + 1,
        );
      }
    }
    expect(new Set(met.map(({ length }) => length))).toEqual(new Set([1, keyBytesMax]));
  });

  it('is in no notice', async () => {
    const cluster = await createCommittingCluster();
    const notifier = cluster.notifiers[0]!;
    const request = {
      received: 0,
      sequence: 1,
      subscribe: [prefix('')],
      unsubscribe: [],
      waitMs: 0,
      closes: false,
    };
    const { stream } = await notifier.answer({ ...request, stream: 0 });
    await cluster.stopBefore('deletion', both);
    expect([...(await notifier.answer({ ...request, stream })).keys].sort()).toEqual(['x', 'y']);
  });

  it('does not count as a key', async () => {
    const { cluster } = await withStatus();
    expect(cluster.a.engine.stats().keys).toBe(2);
  });
});
