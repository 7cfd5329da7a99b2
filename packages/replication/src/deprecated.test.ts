/* eslint-disable @typescript-eslint/no-deprecated -- These tests call the old names as release 0.1 did. */
import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { bytes, createCluster, inTime } from '../test/model/cluster.js';
import { at, recordAt } from '../test/model/core-harness.js';
import {
  channelTo,
  createAntiEntropy,
  createCoordinator,
  createDigestGatherer,
  createPacer,
  createRebuilder,
  createScanCore,
  createStampIssuer,
  decisionsWith,
  noBits,
} from './index.js';

const fence = { verdict: () => 'ok' as const };

/** Sets up two members that hold one record each, and the first member's ports in the shape of release 0.1. */
async function setUp() {
  const cluster = await createCluster({ members: 2, partitions: 1, damage: 'rebuild' });
  const { members, clock, timers } = cluster;
  for (const { number, replica } of members) {
    const records = recordAt(number, { key: `of ${number}` }).bytes;
    await replica.writeBatch({ records, wantPrevious: noBits, deadlineMs: 0 });
  }
  const { engine, hlc } = members[0]!;
  const ports = {
    ...{ engine, hlc, clock, timers, replicationFactor: 2, timeoutMs: 100 },
    placement: { self: 1, owners: () => [1, 2] },
    replica: (member: number) => members[member - 1]!.replica,
    random: { float: () => 0.5 },
    pacer: createPacer({ bytesPerSecondMax: 1e9, atOnceMax: 1 }, cluster),
    decisions: decisionsWith(undefined),
    logger: { info: () => undefined, warn: () => undefined },
  };
  return { cluster, ports, engine, hlc };
}

describe('the names of release 0.1', () => {
  it('issue and refuse stamps in the words of that release', async () => {
    const { engine, hlc } = await setUp();
    const full = { persistCeiling: () => Promise.reject(new KvError('disk-full', 'the disk is full')) };
    expect(await createStampIssuer({ hlc, fence, ceilings: full }).issue()).toMatchObject({
      reason: 'storage',
    });
    const stamps = createStampIssuer({ hlc, fence, ceilings: engine });
    expect(await stamps.issue()).toMatchObject({ kind: 'stamped' });
    expect(stamps.issue({ notAfter: at(0) })).toEqual({ kind: 'refused', reason: 'ceiling' });
  });

  it('give a coordinator that understands an old refusal, and a replica that throws', async () => {
    const { cluster, ports } = await setUp();
    const readBatch = () => {
      throw new Error('broken');
    };
    const coordinator = createCoordinator(
      { node: 1, replicationFactor: 2, partitions: 1 },
      {
        ...ports,
        replica: (member: number) => channelTo(member, { ...ports.replica(member), readBatch }, ports.clock),
        stamps: { issue: () => ({ kind: 'refused', reason: 'ceiling' }) },
      },
    );
    const request = { key: bytes('key'), consistency: 'quorum', wantPrevious: false } as const;
    await expect(inTime(cluster, coordinator.delete(request))).rejects.toMatchObject({ code: 'timeout' });
    await expect(inTime(cluster, coordinator.get(request))).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('rebuild a suspect partition', async () => {
    const { ports, engine } = await setUp();
    await engine.markSuspect([0]);
    const rebuilder = createRebuilder({ pauseMs: 100 }, ports, createDigestGatherer(ports));
    rebuilder.wake();
    await ports.timers.advanceAsync(100);
    expect(rebuilder.counters()).toMatchObject({ partitionsRebuilt: 1, recordsMerged: 1 });
    expect(engine.get(bytes('of 2'))).toBeDefined();
  });

  it('exchange records both ways by anti-entropy', async () => {
    const { cluster, ports } = await setUp();
    const antiEntropy = createAntiEntropy(
      { intervalMs: 100, secondLookMs: 1 },
      ports,
      createDigestGatherer(ports),
    );
    antiEntropy.start();
    await ports.timers.advanceAsync(100);
    expect(antiEntropy.counters()).toMatchObject({ kept: 1, sent: 1 });
    expect(cluster.members[1]!.engine.get(bytes('of 1'))).toBeDefined();
  });

  it('give a scan that asks one more owner when it is impatient', () => {
    const core = createScanCore({ owners: [1, 2, 3], required: 2, at: at(0) });
    core.step({ kind: 'start' });
    expect(core.step({ kind: 'impatient' })).toMatchObject([{ kind: 'fetch', to: [3] }]);
  });
});
