import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { physicalMs, type Timestamp, timestampOf } from '@kv/hlc';
import {
  PreviousState,
  type PutRequest,
  type ReplicaWriteRequest,
  type ReplicaWriteResponse,
} from '@kv/proto';

import type { ManualClock } from '@kv/testing';

import { type KvClientOptions, unknown } from '../src/index.js';
import {
  breakerFailuresMax,
  breakerRestMs,
  expiryClockMsMax,
  reservedKeptMs,
  twoOwnersBytesMax,
  twoOwnersOperationsMax,
  twoOwnersTimeoutMs,
} from '../src/limits/routing.js';
import type { Fault } from './fake-node.js';
import { askedSince, leavingAllToNodes, members, methodsOf, routed, type World } from './routed-client.js';

const quorum = { consistency: 'quorum' } as const;
const given = ['replicaWrite', 'replicaWrite'];
const coordinated = [...given, 'put'];

/** A client for which a version was reserved. */
async function reserving(options: KvClientOptions = {}, replicationFactor = 3): Promise<World> {
  const world = await routed({ ...quorum, ...options }, replicationFactor);
  const { cluster, client } = world;
  await cluster.settle(client.put('first', 'v'));
  const from = cluster.calls.length;
  return { ...world, asked: () => askedSince(cluster, from) };
}

/** Sets the answers to the next replica writes, in order. The last answer is repeated. */
function store({ cluster }: World, ...told: Partial<ReplicaWriteResponse>[]): void {
  let turn = 0;
  for (const member of members) {
    cluster.node(member).stores = () => {
      const own = told[Math.min(turn, told.length - 1)]!;
      turn += 1;
      return { member: turn, stored: true, ...own };
    };
  }
}

function requestsOf({ cluster }: World, count: number): ReplicaWriteRequest[] {
  return cluster.calls.slice(-count).map(({ request }) => request as ReplicaWriteRequest);
}

const lastPut = ({ cluster }: World): PutRequest =>
  cluster.calls.findLast(({ method }) => method === 'put')!.request as PutRequest;

describe('a write to two owners', () => {
  it('needs a reserved version, which the first write asks its coordinator for', async () => {
    const world = await routed(quorum);
    await world.cluster.settle(world.client.put('k', 'v'));
    expect(methodsOf(world)).toEqual(['put']);
    expect(lastPut(world).reserve).toBe(true);
  });

  it('is sent to both in parallel, with the reserved version', async () => {
    const world = await reserving();
    const { cluster, client, asked } = world;
    const { version, previous } = await cluster.settle(client.put('k', 'new', { previous: false }));
    expect(methodsOf(world)).toEqual(given);
    expect(new Set(asked().map(({ endpoint }) => endpoint)).size).toBe(2);
    const [lead, second] = requestsOf(world, 2).sort((a, b) => Number(b.leads) - Number(a.leads));
    expect(lead).toMatchObject({ leads: true, omitPrevious: true, tombstone: false });
    expect(second).toMatchObject({ leads: false, twin: 0, omitPrevious: true });
    expect(members[lead!.twin - 1]).toBe(cluster.calls.find(({ request }) => request === second)!.endpoint);
    expect([lead!.version, second!.version]).toEqual([version, version]);
    expect([lead!.value, second!.value].map(String)).toEqual(['new', 'new']);
    expect(lead!.operationId).toEqual(second!.operationId);
    expect(previous).toBe(unknown);
    expect(String(cluster.stored.get('k'))).toBe('new');
  });

  it('uses the version that the last write reserved, for a delete too', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    const first = await cluster.settle(client.put('k', 'v'));
    const second = await cluster.settle(client.delete('k'));
    expect(methodsOf(world)).toEqual([...given, ...given]);
    expect(second.version.timestamp).toBeGreaterThan(first.version.timestamp);
    expect(requestsOf(world, 2)).toMatchObject([{ tombstone: true }, { tombstone: true }]);
    expect(cluster.stored.has('k')).toBe(false);
  });

  it.each<[string, Partial<ReplicaWriteResponse>[]]>([
    ['the second has a newer version (rule *Acknowledgement*)', [{}, { stored: false }]],
    ['the first has a newer version (rule *Acknowledgement*)', [{ stored: false }, {}]],
    ['the two are the same member', [{ member: 1 }, { member: 1 }]],
    [
      'their incarnations differ (rule *Incarnations*)',
      [{ incarnations: [{ member: 3, incarnation: 2 }] }, {}],
    ],
  ])('falls back to a coordinator, above its version, if %s', async (_what, told) => {
    const world = await reserving();
    const { cluster, client } = world;
    store(world, ...told);
    await cluster.settle(client.put('k', 'new'));
    expect(methodsOf(world)).toEqual(coordinated);
    const [{ version, operationId }] = requestsOf(world, 3) as [ReplicaWriteRequest];
    expect(lastPut(world)).toMatchObject({ stampAbove: version!.timestamp, operationId, reserve: true });
  });

  it('succeeds if both know the same incarnations', async () => {
    const world = await reserving();
    const incarnations = [{ member: 3, incarnation: 2 }];
    store(world, { incarnations }, { incarnations });
    await world.cluster.settle(world.client.put('k', 'new'));
    expect(methodsOf(world)).toEqual(given);
  });

  it.each<[string, Partial<ReplicaWriteResponse>[], unknown]>([
    [
      'undefined if neither had one',
      [{ previous: PreviousState.NONE }, { previous: PreviousState.NONE }],
      undefined,
    ],
    ["the second owner's if that is newer", [replaced('old', 5), replaced('newer', 6)], 'newer'],
    ["the first owner's if that is newer", [replaced('newer', 6), replaced('old', 5)], 'newer'],
    ['the value that only one had', [{ previous: PreviousState.NONE }, replaced('old', 5)], 'old'],
    [
      'undefined if the newer record is a tombstone',
      [replaced('old', 5), { ...replaced('', 6), previous: PreviousState.NONE }],
      undefined,
    ],
    [
      'unknown if the second does not know it',
      [replaced('old', 5), { previous: PreviousState.UNKNOWN }],
      unknown,
    ],
    [
      'unknown if the first does not know it',
      [{ previous: PreviousState.UNKNOWN }, replaced('old', 5)],
      unknown,
    ],
  ])('returns as the previous value %s (rule *Previous value*)', async (_what, told, previous) => {
    const world = await reserving();
    store(world, ...told);
    const result = await world.cluster.settle(world.client.put('k', 'new'));
    expect(result.previous).toBe(previous);
    expect(methodsOf(world)).toEqual(given);
    expect(requestsOf(world, 2)).toMatchObject([{ omitPrevious: false }, { omitPrevious: false }]);
  });

  it('falls back to a coordinator if either owner refuses the request', async () => {
    const refusal = {
      fail: new KvError('invalid-argument', 'the operation asks for nothing this node knows'),
    };
    for (const faults of [[refusal], [undefined, refusal], [refusal, refusal]]) {
      const world = await reserving();
      const { cluster, client } = world;
      cluster.faults.replicaWrite.push(...faults);
      await cluster.settle(client.put('k', 'new'));
      expect(methodsOf(world)).toEqual(coordinated);
      await client.close();
      expect(cluster.timers.pending).toBe(0);
    }
  });

  it('does not wait for a silent owner, and later writes use a coordinator for a while', async () => {
    const world = await reserving();
    const { cluster, client, asked } = world;
    cluster.faults.replicaWrite.push(undefined, 'hang');
    const put = client.put('k', 'new');
    await cluster.timers.advanceAsync(twoOwnersTimeoutMs + 5);
    await put;
    const [first, , third] = asked();
    expect(methodsOf(world)).toEqual(coordinated);
    expect(third!.endpoint).toBe(first!.endpoint);
    await cluster.settle(client.put('k', 'newer'));
    expect(methodsOf(world)).toEqual([...coordinated, 'put']);
    await cluster.timers.advanceAsync(breakerRestMs);
    await cluster.settle(client.put('k', 'v'));
    await cluster.settle(client.put('k', 'w'));
    expect(methodsOf(world).slice(-2)).toEqual(given);
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it.each<[string, Fault]>([
    ['is silent', 'hang'],
    ['has a full disk', { fail: new KvError('disk-full', 'no room', { outcome: 'not-applied' }) }],
  ])('is coordinated by the second owner if the first %s', async (_what, fault) => {
    const { cluster, client, asked } = await reserving();
    cluster.faults.replicaWrite.push(fault);
    const put = client.put('k', 'new');
    await cluster.timers.advanceAsync(twoOwnersTimeoutMs + 5);
    await put;
    const [, second, third] = asked();
    expect(third).toEqual({ method: 'put', endpoint: second!.endpoint });
  });

  it('is retried after a pause if the first owner is overloaded, whatever the second answers', async () => {
    for (const second of [undefined, 'hang'] as const) {
      const world = await reserving();
      const { cluster, client } = world;
      const full = new KvError('overloaded', 'full', { outcome: 'not-applied', retryAfterMs: 30 });
      cluster.faults.replicaWrite.push({ fail: full }, second);
      const put = client.put('k', 'new');
      await cluster.timers.advanceAsync(25);
      expect(methodsOf(world)).toEqual(given);
      await cluster.settle(put);
      expect(methodsOf(world)).toEqual(coordinated);
    }
  });

  it('succeeds while one owner is down', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    for (const down of members.slice(0, 3)) {
      cluster.node(down).up = false;
      for (let round = 0; round < 5; round += 1) await cluster.settle(client.put('k', `${down}-${round}`));
      cluster.node(down).up = true;
      await cluster.timers.advanceAsync(breakerRestMs);
    }
    expect(methodsOf(world)).toContain('replicaWrite');
    expect(String(cluster.stored.get('k'))).toBe('c:1-4');
  });
});

describe('the outcome of a write to two owners', () => {
  const unavailable = { fail: new KvError('unavailable', 'no quorum', { outcome: 'not-applied' }) };
  const refused = { fail: new KvError('memory-full', 'full', { outcome: 'not-applied' }) };

  it('is unknown if one may have stored it, whatever the coordinator says later (rule *Outcomes*)', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    store(world, {}, { stored: false });
    cluster.faults.put.push(refused);
    await expect(cluster.settle(client.put('k', 'new'))).rejects.toMatchObject({
      ...{ code: 'memory-full', outcome: 'unknown' },
    });
  });

  it('is not-applied if both owners and the coordinator refused it (rule *Outcomes*)', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    cluster.faults.replicaWrite.push(refused, refused);
    cluster.faults.put.push(refused);
    await expect(cluster.settle(client.put('k', 'new'))).rejects.toMatchObject({
      ...{ code: 'memory-full', outcome: 'not-applied' },
    });
  });

  it('puts all later attempts above its version, at other nodes too (rule *Bounds*)', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    store(world, {}, { stored: false });
    cluster.faults.put.push(unavailable);
    await cluster.settle(client.put('k', 'new'));
    expect(methodsOf(world)).toEqual([...coordinated, 'put']);
    const [{ version }] = requestsOf(world, 4) as [ReplicaWriteRequest];
    expect(lastPut(world).stampAbove).toBeGreaterThanOrEqual(version!.timestamp);
  });

  it('is unknown when its caller gives up, and the next write of the key lies above it', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    cluster.faults.replicaWrite.push(undefined, 'hang');
    const controller = new AbortController();
    const put = client.put('k', 'new', { signal: controller.signal });
    await cluster.timers.advanceAsync(1);
    controller.abort(new Error('enough'));
    await expect(put).rejects.toThrow('enough');
    const [{ version }] = requestsOf(world, 2) as [ReplicaWriteRequest];
    expect(cluster.calls.at(-1)!.options.signal.aborted).toBe(true);
    await cluster.settle(client.put('k', 'newer'));
    const last = cluster.calls.at(-1)!.request as PutRequest & ReplicaWriteRequest;
    expect(last.version?.timestamp ?? last.stampAbove).toBeGreaterThanOrEqual(version!.timestamp);
  });

  it('is unknown when the client is closed, or the deadline passes', async () => {
    for (const end of ['close', 'deadline'] as const) {
      const { cluster, client } = await reserving();
      cluster.faults.replicaWrite.push('hang', 'hang');
      cluster.faults.put.push('hang', 'hang', 'hang');
      const put = client.put('k', 'new', { timeoutMs: 60 });
      const ended = expect(put).rejects.toMatchObject({ outcome: 'unknown' });
      await cluster.timers.advanceAsync(1);
      if (end === 'close') await client.close();
      await cluster.timers.advanceAsync(100);
      await ended;
      await client.close();
      expect(cluster.timers.pending).toBe(0);
    }
  });

  it('is unknown if no time is left for a coordinator, as after a pause of the process', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    cluster.faults.replicaWrite.push(undefined, 'hang');
    const put = client.put('k', 'new', { timeoutMs: 60 });
    const ended = expect(put).rejects.toMatchObject({ code: 'timeout', outcome: 'unknown' });
    await cluster.timers.advanceAsync(1);
    (cluster.ports.clock as ManualClock).advance(57);
    await cluster.timers.advanceAsync(100);
    await ended;
    expect(methodsOf(world)).toEqual(given);
    const [{ version }] = requestsOf(world, 2) as [ReplicaWriteRequest];
    await cluster.timers.advanceAsync(reservedKeptMs);
    await cluster.settle(client.put('k', 'newer'));
    expect(lastPut(world).stampAbove).toBeGreaterThanOrEqual(version!.timestamp);
  });

  it('keeps a later write from using a reserved version below a forgotten bound (rule *Bounds*)', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    cluster.faults.put.push('hang');
    const abandoned = client.put('k', 'lost', { consistency: 'all', timeoutMs: 60 });
    const lost = expect(abandoned).rejects.toMatchObject({ outcome: 'unknown' });
    await cluster.timers.advanceAsync(100);
    await lost;
    const { stampNotAfter: ceiling } = lastPut(world);
    await cluster.timers.advanceAsync(3_000);
    await cluster.settle(client.get('other'));
    // The reserved version is as old as if the answer had waited in a socket.
    for (const member of members) {
      const { stores } = cluster.node(member);
      cluster.node(member).stores = (request) => ({
        ...stores(request),
        reserved: request.leads ? { timestamp: ceiling - 1, node: 65_537 } : undefined,
      });
    }
    // The first asks for a version, the second is given the old one for the next.
    for (let round = 0; round < 2; round += 1) await cluster.settle(client.put('other', 'v'));
    await cluster.settle(client.put('k', 'new'));
    expect(methodsOf(world).slice(-3)).toEqual([...given, 'put']);
  });

  it('is not-applied if neither request could be sent (rule *Outcomes*)', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    for (const member of members) cluster.node(member).up = false;
    await expect(cluster.settle(client.put('k', 'new'))).rejects.toMatchObject({
      ...{ code: 'unavailable', outcome: 'not-applied' },
    });
    for (const member of members) cluster.node(member).up = true;
  });
});

describe('a put with a time to live', () => {
  async function afterFirstPut(): Promise<World> {
    const world = await routed(quorum);
    await world.cluster.settle(world.client.put('first', 'v', { ttlMs: 1_000 }));
    return world;
  }

  it('goes to two owners, and counts its lifetime from now although its version is older', async () => {
    const world = await afterFirstPut();
    await world.cluster.timers.advanceAsync(700);
    const expiresAtMs = world.cluster.nowMs() + 500;
    await world.cluster.settle(world.client.put('k', 'v', { ttlMs: 500 }));
    expect(methodsOf(world)).toEqual(['put', ...given]);
    for (const { version, ttlMs } of requestsOf(world, 2))
      expect(physicalMs(version!.timestamp as Timestamp) + ttlMs!).toBe(expiresAtMs);
  });

  it("is repeated by a coordinator if an owner's time is far ahead of the client's (rule *Clocks*)", async () => {
    const world = await afterFirstPut();
    store(world, { serverTime: timestampOf(world.cluster.nowMs() + 600) });
    await world.cluster.settle(world.client.put('k', 'v', { ttlMs: 5_000 }));
    expect(methodsOf(world)).toEqual(['put', ...coordinated]);
  });

  it.each([1, -1])(
    "goes through a coordinator if the client's clock is off, in direction %d",
    async (sign) => {
      const world = await afterFirstPut();
      (world.cluster.ports.clock as ManualClock).jump(sign * (expiryClockMsMax + 1));
      await world.cluster.settle(world.client.put('k', 'v', { ttlMs: 500 }));
      expect(methodsOf(world)).toEqual(['put', 'put']);
      expect(lastPut(world).ttlMs).toBe(500);
    },
  );
});

describe('a client writes through a coordinator', () => {
  it.each(leavingAllToNodes)('%s', async (_what, options, replicationFactor) => {
    const world = await reserving(options, replicationFactor);
    await world.cluster.settle(world.client.put('k', 'v'));
    expect(methodsOf(world)).toEqual(['put']);
    expect(lastPut(world).reserve).toBe(false);
  });

  it.each(['one', 'all'] as const)('at %s', async (consistency) => {
    const world = await reserving();
    await world.cluster.settle(world.client.put('k', 'v', { consistency }));
    expect(methodsOf(world)).not.toContain('replicaWrite');
  });

  it('if the value is large', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    await cluster.settle(client.put('k', 'v'.repeat(twoOwnersBytesMax)));
    expect(methodsOf(world)).toEqual(['put']);
  });

  it('if its reserved versions are too old', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    await cluster.timers.advanceAsync(reservedKeptMs);
    await cluster.settle(client.put('k', 'v'));
    expect(methodsOf(world)).toEqual(['put']);
    expect(lastPut(world).reserve).toBe(true);
  });

  it('while another write of the key is in flight', async () => {
    const world = await reserving({ ordering: false });
    const { cluster, client } = world;
    await cluster.settle(Promise.all([client.put('k', 'v'), client.put('k', 'w')]));
    expect(methodsOf(world).sort()).toEqual(['put', 'put']);
  });

  it('while many operations are in flight', async () => {
    const world = await reserving();
    const keys = Array.from({ length: twoOwnersOperationsMax + 1 }, (_, index) => `k${index}`);
    await world.cluster.settle(world.client.deleteMany(keys));
    expect(new Set(methodsOf(world))).toEqual(new Set(['delete']));
    await world.cluster.settle(world.client.deleteMany(keys.slice(1)));
    expect(methodsOf(world)).toContain('replicaWrite');
  });

  it('for a while after two owners have often failed to store a write', async () => {
    const world = await reserving();
    const { cluster, client } = world;
    store(world, { stored: false });
    const methods = async (writes: number): Promise<string[]> => {
      const from = cluster.calls.length;
      for (let write = 0; write < writes; write += 1) await cluster.settle(client.put(`k${write}`, 'v'));
      return askedSince(cluster, from).map(({ method }) => method);
    };
    expect(await methods(breakerFailuresMax + 1)).toContain('replicaWrite');
    expect(await methods(20)).not.toContain('replicaWrite');
    await cluster.timers.advanceAsync(breakerRestMs);
    // The version that was reserved before is too old by now.
    expect(await methods(2)).toContain('replicaWrite');
  });
});

/** Returns the answer of an owner that has replaced this value. */
function replaced(value: string, timestamp: number): Partial<ReplicaWriteResponse> {
  return {
    previous: PreviousState.VALUE,
    previousValue: Buffer.from(value),
    previousVersion: { timestamp, node: 65_537 },
  };
}
