import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { ReplicaReadResponse } from '@kv/proto';

import {
  breakerFailuresMax,
  breakerRestMs,
  twoOwnersOperationsMax,
  twoOwnersTimeoutMs,
} from '../src/limits/routing.js';
import { askedSince, leavingAllToNodes, members, methodsOf, routed, type World } from './routed-client.js';

/** Sets the answers to the next replica reads, in order. The last answer is repeated. */
function show({ cluster }: World, ...shown: Partial<ReplicaReadResponse>[]): void {
  let turn = 0;
  for (const member of members) {
    cluster.node(member).shows = () => {
      const own = shown[Math.min(turn, shown.length - 1)]!;
      turn += 1;
      return { member: turn, ...own };
    };
  }
}

const identity = Buffer.from('one');
const compared = ['replicaRead', 'replicaRead'];
const coordinated = [...compared, 'get'];

describe('a read from two owners', () => {
  it('asks both in parallel, only one of them for the value, and returns the record if they agree', async () => {
    const world = await routed();
    const { cluster, client, asked } = world;
    expect(await cluster.settle(client.get('k'))).toBe('v');
    expect(methodsOf(world)).toEqual(compared);
    expect(new Set(asked().map(({ endpoint }) => endpoint)).size).toBe(2);
    const requests = cluster.calls.slice(-2).map(({ request }) => request as { omitValue: boolean });
    expect(requests.map(({ omitValue }) => omitValue).sort()).toEqual([false, true]);
    const [first, second] = cluster.calls.slice(-2).map(({ options }) => options.timeoutMs);
    expect(first).toBeGreaterThan(0);
    expect(second).toBe(first);
    expect(await cluster.settle(client.get('none'))).toBeUndefined();
    expect(await cluster.settle(client.get('k', { consistency: 'linearizable' }))).toBe('v');
    expect(methodsOf(world)).toEqual([...compared, ...compared, ...compared]);
  });

  it('returns the version and the expiry, as a coordinator would', async () => {
    const world = await routed();
    const { cluster, client } = world;
    const version = { timestamp: 4_096, node: 65_536 };
    const expiresAtMs = 2 ** 42;
    show(world, { identity, value: Buffer.from('v'), version, expiresAtMs });
    expect(await cluster.settle(client.getEntry('k'))).toEqual({ value: 'v', version, expiresAtMs });
    show(world, { identity, tombstone: true, version });
    expect(await cluster.settle(client.getEntry('k'))).toBeUndefined();
    expect(methodsOf(world)).toEqual([...compared, ...compared]);
  });

  it('gets metadata without the value', async () => {
    const world = await routed();
    const { cluster, client } = world;
    const metadata = { version: { timestamp: 4_096, node: 65_536 }, expiresAtMs: 2 ** 42 };
    expect(await cluster.settle(client.getMetadata('none'))).toBeUndefined();
    show(world, { identity, ...metadata });
    expect(await cluster.settle(client.getMetadata('k'))).toEqual(metadata);
    expect(methodsOf(world)).toEqual([...compared, ...compared]);
    for (const { request } of cluster.calls.slice(-2)) expect(request).toMatchObject({ omitValue: true });
  });

  it.each<[string, Partial<ReplicaReadResponse>[]]>([
    ['return different records (rule *Write-back*)', [{ identity }, { identity: Buffer.from('two') }]],
    ['disagree on whether there is a record (rule *Write-back*)', [{ identity }, {}]],
    [
      'are the same member',
      [
        { identity, member: 1 },
        { identity, member: 1 },
      ],
    ],
    [
      'know different incarnations (rule *Incarnations*)',
      [{ identity, incarnations: [{ member: 3, incarnation: 2 }] }, { identity }],
    ],
    [
      'know different incarnations of one member (rule *Incarnations*)',
      [
        { identity, incarnations: [{ member: 3, incarnation: 2 }] },
        { identity, incarnations: [{ member: 3, incarnation: 3 }] },
      ],
    ],
    [
      'return a record that has expired by one of their clocks (rule *Expiry*)',
      [{ identity, expiresAtMs: 1 }],
    ],
  ])('falls back to a coordinator if the two %s', async (_what, shown) => {
    const world = await routed();
    const { cluster, client } = world;
    show(world, ...shown);
    expect(await cluster.settle(client.get('k'))).toBe('v');
    expect(methodsOf(world)).toEqual(coordinated);
  });

  it('judges an expiry by the later of the two clocks (rule *Expiry*)', async () => {
    const world = await routed();
    const { cluster, client } = world;
    const serverTime = cluster.serverTime();
    const expiresAtMs = cluster.ports.clock!.monotonicMs() + 2 ** 41;
    show(
      world,
      { identity, expiresAtMs, serverTime },
      { identity, expiresAtMs, serverTime: serverTime + 2 ** 52 },
    );
    await cluster.settle(client.get('k'));
    expect(methodsOf(world)).toEqual(coordinated);
  });

  it('succeeds if both know the same incarnations, in any order', async () => {
    const world = await routed();
    const { cluster, client } = world;
    const [one, other] = [
      { member: 1, incarnation: 2 },
      { member: 3, incarnation: 4 },
    ];
    const version = { timestamp: 4_096, node: 65_536 };
    const own = { identity, version, value: Buffer.from('own') };
    show(world, { ...own, incarnations: [one, other] }, { ...own, incarnations: [other, one] });
    expect(await cluster.settle(client.get('k'))).toBe('own');
    expect(methodsOf(world)).toEqual(compared);
  });

  it('falls back to a coordinator if either owner refuses the request', async () => {
    const refusal = {
      fail: new KvError('invalid-argument', 'the operation asks for nothing this node knows'),
    };
    for (const faults of [[refusal], [undefined, refusal], [refusal, refusal]]) {
      const world = await routed();
      const { cluster, client } = world;
      cluster.faults.replicaRead.push(...faults);
      expect(await cluster.settle(client.get('k'))).toBe('v');
      expect(methodsOf(world)).toEqual(coordinated);
      await client.close();
      expect(cluster.timers.pending).toBe(0);
    }
  });

  it('is retried through a coordinator if an owner is overloaded', async () => {
    const { cluster, client, asked } = await routed();
    cluster.faults.replicaRead.push({ fail: new KvError('overloaded', 'full', { retryAfterMs: 30 }) });
    expect(await cluster.settle(client.get('k'))).toBe('v');
    expect(asked().map(({ method }) => method)).toEqual(coordinated);
  });

  it('does not wait for a slow owner, and later reads use a coordinator for a while', async () => {
    const world = await routed();
    const { cluster, client, asked } = world;
    cluster.faults.replicaRead.push(undefined, 'hang');
    const read = client.get('k');
    await cluster.timers.advanceAsync(twoOwnersTimeoutMs + 1);
    expect(await read).toBe('v');
    const [first, second, third] = asked();
    expect(third).toEqual({ method: 'get', endpoint: first!.endpoint });
    expect(second!.endpoint).not.toBe(first!.endpoint);
    await cluster.settle(client.get('k'));
    expect(asked().at(-1)!.method).toBe('get');
    await cluster.timers.advanceAsync(breakerRestMs);
    await cluster.settle(client.get('k'));
    expect(methodsOf(world).slice(-2)).toEqual(compared);
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it('falls back to another owner if the first is silent', async () => {
    const { cluster, client, asked } = await routed();
    for (let round = 0; round < 70; round += 1) await cluster.settle(client.get('k'));
    const before = asked().length;
    cluster.faults.replicaRead.push('hang');
    const read = client.get('k');
    await cluster.timers.advanceAsync(twoOwnersTimeoutMs + 1);
    expect(await read).toBe('v');
    const [first, second, hedge, ...others] = asked().slice(before);
    expect([first!.method, second!.method, hedge!.method]).toEqual(coordinated);
    expect(hedge!.endpoint).not.toBe(first!.endpoint);
    expect(others).toEqual([]);
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it('is cancelled at both owners when its signal aborts', async () => {
    const { cluster, client } = await routed();
    cluster.faults.replicaRead.push('hang', 'hang');
    const controller = new AbortController();
    const read = client.get('k', { signal: controller.signal });
    await cluster.timers.advanceAsync(1);
    controller.abort(new Error('enough'));
    await expect(read).rejects.toThrow('enough');
    expect(cluster.calls.slice(-2).map(({ options }) => options.signal.aborted)).toEqual([true, true]);
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it('times out at its deadline if all nodes are silent', async () => {
    const { cluster, client } = await routed();
    for (const method of ['replicaRead', 'get'] as const) {
      cluster.faults[method].push('hang', 'hang', 'hang', 'hang');
    }
    const read = client.get('k', { timeoutMs: 200 });
    const ended = expect(read).rejects.toMatchObject({ code: 'timeout' });
    await cluster.timers.advanceAsync(200);
    await ended;
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it.each([0, 1])(
    'sends no operation to owner %d after it has not answered, until it answers a check',
    async (place) => {
      const { cluster, client, asked } = await routed();
      await cluster.settle(client.get('k'));
      const late = asked()[place]!.endpoint;
      cluster.node(late).faults.replicaRead.push('hang');
      cluster.node(late).faults.status.push({ slowMs: 900 });
      const endpointsOfGets = async (): Promise<string[]> => {
        const from = cluster.calls.length;
        for (let round = 0; round < 400; round += 1) await client.get('k', { consistency: 'one' });
        return askedSince(cluster, from).map(({ endpoint }) => endpoint);
      };
      await cluster.settle(client.get('k'));
      expect(await cluster.settle(endpointsOfGets())).not.toContain(late);
      await cluster.timers.advanceAsync(900);
      expect(await cluster.settle(endpointsOfGets())).toContain(late);
    },
  );

  it('succeeds while one owner is down', async () => {
    const { cluster, client, asked } = await routed();
    for (const down of members.slice(0, 3)) {
      cluster.node(down).up = false;
      for (let round = 0; round < 5; round += 1) expect(await cluster.settle(client.get('k'))).toBe('v');
      cluster.node(down).up = true;
      await cluster.timers.advanceAsync(breakerRestMs);
    }
    expect(asked().some(({ method }) => method === 'get')).toBe(true);
  });
});

describe('a client reads through a coordinator', () => {
  it.each(leavingAllToNodes)('%s', async (_what, options, replicationFactor) => {
    const world = await routed(options, replicationFactor);
    await world.cluster.settle(world.client.get('k'));
    expect(methodsOf(world)).toEqual(['get']);
  });

  it.each(['one', 'all'] as const)('at %s', async (consistency) => {
    const world = await routed();
    await world.cluster.settle(world.client.get('k', { consistency }));
    expect(methodsOf(world)).toEqual(['get']);
  });

  it('but not just because it has written the key to two owners', async () => {
    const world = await routed();
    const { cluster, client } = world;
    await cluster.settle(client.put('k', 'new'));
    expect(await cluster.settle(client.get('k'))).toBe('new');
    expect(methodsOf(world)).toEqual(['ticket', 'ticket', 'replicaWrite', 'replicaWrite', ...compared]);
  });

  it('while many operations are in flight', async () => {
    const world = await routed();
    const keys = Array.from({ length: twoOwnersOperationsMax + 1 }, (_, index) => `k${index}`);
    await world.cluster.settle(world.client.getMany(keys));
    expect(new Set(methodsOf(world))).toEqual(new Set(['get']));
    await world.cluster.settle(world.client.getMany(keys.slice(1)));
    expect(methodsOf(world).filter((method) => method === 'replicaRead')).toHaveLength(
      2 * twoOwnersOperationsMax,
    );
  });

  it('for a while after two owners have often disagreed', async () => {
    const world = await routed();
    const { cluster, client } = world;
    for (const [index, address] of members.entries()) {
      cluster.node(address).shows = () => ({ member: index + 1, identity: Buffer.from(address) });
    }
    const methods = async (reads: number): Promise<string[]> => {
      const from = cluster.calls.length;
      for (let read = 0; read < reads; read += 1) await cluster.settle(client.get('k'));
      return askedSince(cluster, from).map(({ method }) => method);
    };
    expect(await methods(breakerFailuresMax + 1)).toContain('replicaRead');
    expect(await methods(20)).not.toContain('replicaRead');
    await cluster.timers.advanceAsync(breakerRestMs);
    expect(await methods(1)).toContain('replicaRead');
  });
});
