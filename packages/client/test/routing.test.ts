import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { type DescribeResponse, MemberState } from '@kv/proto';
import { xxh32 } from '@kv/ring/xxh32';

import { KvClient, type KvClientOptions } from '../src/index.js';
import {
  hotSampleOperations,
  quietPreferredTurns,
  ringAgeMsMax,
  ringLookOperations,
  ringRefreshMs,
} from '../src/limits/routing.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';

const members = ['a:1', 'b:1', 'c:1', 'd:1'];
const owners = [
  [1, 2, 3],
  [2, 3, 4],
  [3, 4, 1],
  [4, 1, 2],
];

const ring: DescribeResponse = {
  epoch: 1,
  isChanging: false,
  isRecovery: false,
  clusterId: 'c',
  replicationFactor: 3,
  members: members.map((address, index) => ({
    id: address,
    number: index + 1,
    address,
    zone: '',
    role: '',
    partitionsLeft: 0,
    isVoter: true,
    state: MemberState.UP,
  })),
  partitions: owners.map((list) => ({ members: list, leaving: [], joining: [] })),
  keyHash: { algorithm: 'xxh32', seed: 0, shift: 30 },
};

/** Returns the addresses of the key's owners. */
const ownersOf = (key: string): string[] =>
  owners[xxh32(Buffer.from(key)) >>> 30]!.map((number) => members[number - 1]!);

const keys = Array.from({ length: 40 }, (_, index) => `key${index}`);

/** A ring with as many nodes as copies. */
const everythingEverywhere: DescribeResponse = {
  ...ring,
  replicationFactor: 4,
  partitions: owners.map(() => ({ members: [1, 2, 3, 4], leaving: [], joining: [] })),
};

interface Setting {
  readonly options?: KvClientOptions;
  readonly describe?: DescribeResponse;
  readonly seed?: number;
}

/** A client that knows the ring and has met every member. */
async function routed({ options = {}, describe = ring, seed = 1 }: Setting = {}) {
  const cluster = createFakeCluster(seed);
  cluster.describeResponse = describe;
  const client = new KvClient(['a:1'], options, cluster.ports);
  for (let round = 0; round < 3; round += 1) await cluster.settle(client.getMany(keys));
  return { cluster, client };
}

interface Sent {
  readonly key: string;
  readonly endpoint: string;
}

function sent(cluster: FakeCluster, method: string, from = 0): Sent[] {
  const calls = cluster.calls.slice(from).filter((call) => call.method === method);
  return calls.map(({ endpoint, request }) => ({
    endpoint,
    key: (request as { key: Buffer }).key.toString(),
  }));
}

function askedFor(cluster: FakeCluster, method: string, from = 0): Set<string> {
  return new Set(sent(cluster, method, from).map(({ endpoint }) => endpoint));
}

function countsOf(calls: Iterable<{ readonly endpoint: string }>): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { endpoint } of calls) counts.set(endpoint, (counts.get(endpoint) ?? 0) + 1);
  return counts;
}

function expectEven(counts: ReadonlyMap<string, number>): void {
  const even = [...counts.values()].reduce((sum, count) => sum + count, 0) / members.length;
  for (const member of members) {
    expect(counts.get(member)).toBeGreaterThan(even * 0.8);
    expect(counts.get(member)).toBeLessThan(even * 1.2);
  }
}

describe('routing', () => {
  it('sends the operations of one turn and replica set to one of its owners', async () => {
    const { cluster, client } = await routed();
    for (let turn = 0; turn < 8; turn += 1) {
      const from = cluster.calls.length;
      const messagesBefore = cluster.messages.length;
      await cluster.settle(client.putMany(keys.map((key) => [key, 'v'] as const)));
      const puts = sent(cluster, 'put', from);
      expect(puts).toHaveLength(keys.length);
      for (const { key, endpoint } of puts) expect(ownersOf(key)).toContain(endpoint);
      const routes = new Set(puts.map(({ key, endpoint }) => `${ownersOf(key).join()}>${endpoint}`));
      expect(routes.size).toBe(owners.length);
      // The sets overlap, and share their coordinators. Each of the two gets a message in both rounds.
      expect(cluster.messages).toHaveLength(messagesBefore + 4);
    }
  });

  it('sends a turn as one message if every node owns every key', async () => {
    const { cluster, client } = await routed({ describe: everythingEverywhere });
    for (let turn = 0; turn < 8; turn += 1) {
      const before = cluster.messages.length;
      await cluster.settle(client.getMany(keys));
      expect(cluster.messages.slice(before)).toMatchObject([{ operations: keys.length }]);
    }
  });

  it('gathers the operations of a busy turn into one message for each coordinator, however they are issued', async () => {
    const { cluster, client } = await routed({ options: { hedging: false } });
    const backlog = Array.from({ length: 130 }, (_, index) => {
      cluster.faults.get.push({ slowMs: 10 });
      return client.get(`slow${index}`);
    });
    await cluster.timers.advanceAsync(1);
    const from = cluster.messages.length;
    const reads: Promise<unknown>[] = [];
    for (const key of keys) {
      reads.push(client.get(key));
      await Promise.resolve();
    }
    await cluster.settle(Promise.all([...backlog, ...reads]));
    const endpoints = cluster.messages.slice(from).map(({ endpoint }) => endpoint);
    expect(endpoints).toEqual([...new Set(endpoints)]);
  });

  it('spreads turns over the nodes', async () => {
    const { cluster, client } = await routed();
    const from = cluster.calls.length;
    for (let turn = 0; turn < 3 * quietPreferredTurns; turn += 1) {
      await cluster.settle(client.getMany(keys.map((key) => `${key} of ${turn}`)));
    }
    expectEven(countsOf(cluster.calls.slice(from)));
  });

  it('spreads a burst for a single replica set within its turn, as one message to each node', async () => {
    const { cluster, client } = await routed({ describe: everythingEverywhere });
    // Warm up until the client starts this many reads at once.
    for (let round = 0; round < 4; round += 1) await cluster.settle(client.getMany(keys));
    const from = cluster.messages.length;
    const many = Array.from({ length: 800 }, (_, index) => `burst${index}`);
    await cluster.settle(client.getMany(many));
    const messages = cluster.messages.slice(from);
    expect(messages).toHaveLength(4);
    expectEven(new Map(messages.map(({ endpoint, operations }) => [endpoint, operations])));
  });

  it('begins at a random node', async () => {
    const first = new Set<string>();
    for (let seed = 1; seed <= 40; seed += 1) {
      const { cluster, client } = await routed({ describe: everythingEverywhere, seed });
      await cluster.settle(client.get('k'));
      first.add(cluster.calls.at(-1)!.endpoint);
    }
    expect(first).toEqual(new Set(members));
  });

  it.each([
    ['the primary', [], 3],
    ['the next owner if the primary is leaving', [3], 4],
  ])('sends the operations of all clients on hot keys to %s', async (_, leaving, expected) => {
    const partitions = owners.map(() => ({ members: [3, 4, 1, 2], leaving, joining: [] }));
    const homes = new Set<string>();
    for (const seed of [1, 2, 3]) {
      const { cluster, client } = await routed({
        options: { ordering: false },
        describe: { ...everythingEverywhere, partitions },
        seed,
      });
      const nodesOfBurst = async (keyOf: (index: number) => string): Promise<string[]> => {
        const from = cluster.calls.length;
        const puts = Array.from({ length: hotSampleOperations }, (_, index) => client.put(keyOf(index), 'v'));
        await cluster.settle(Promise.all(puts));
        return [...countsOf(sent(cluster, 'put', from)).keys()];
      };
      const hotKeyOf = (index: number): string => `key${index % 4 === 0 ? 0 : index}`;
      await nodesOfBurst(hotKeyOf);
      for (const node of await nodesOfBurst(hotKeyOf)) homes.add(node);
      await nodesOfBurst(String);
      expect((await nodesOfBurst(String)).length).toBeGreaterThan(1);
    }
    expect([...homes]).toEqual([members[expected - 1]]);
  });

  it('gives a slow node no more than its fair share', async () => {
    const { cluster, client } = await routed({ options: { hedging: false, timeoutMs: 60_000 } });
    const from = cluster.calls.length;
    for (let count = 0; count < 1_000; count += 1) cluster.node('b:1').faults.get.push({ slowMs: 20_000 });
    const reads: Promise<unknown>[] = [];
    const readOn = async (): Promise<void> => {
      for (let count = 0; count < 20; count += 1) await client.get(`key${count}`);
    };
    for (let reader = 0; reader < 200; reader += 1) reads.push(readOn());
    await cluster.timers.advanceAsync(500);
    const stuck = countsOf(sent(cluster, 'get', from)).get('b:1');
    expect(stuck).toBeGreaterThan(0);
    // This many operations in flight make two groups.
    expect(stuck).toBeLessThanOrEqual(200 / 2 + 33);
    await client.close();
    await Promise.allSettled(reads);
  });

  it('shares a backlog evenly among the owners, beside members that own nothing yet', async () => {
    const describe = {
      ...ring,
      replicationFactor: 2,
      partitions: owners.map(() => ({ members: [1, 2], leaving: [], joining: [] })),
    };
    const { cluster, client } = await routed({ describe, options: { hedging: false } });
    const from = cluster.calls.length;
    await cluster.settle(Promise.all(Array.from({ length: 2_000 }, (_, index) => client.get(`key${index}`))));
    expect(Object.fromEntries(countsOf(sent(cluster, 'get', from)))).toEqual({ 'a:1': 1_000, 'b:1': 1_000 });
  });

  it('leaves a backlog with a node that keeps answering', async () => {
    const describe = {
      ...ring,
      replicationFactor: 1,
      partitions: owners.map(() => ({ members: [2], leaving: [], joining: [] })),
    };
    const { cluster, client } = await routed({ describe, options: { hedging: false, timeoutMs: 1_000 } });
    const from = cluster.calls.length;
    const reads = Array.from({ length: 6_000 }, (_, index) => {
      cluster.node('b:1').faults.get.push({ slowMs: 110 });
      return client.get(`key${index}`);
    });
    await cluster.settle(Promise.all(reads));
    const last = sent(cluster, 'get', from).filter(({ key }) => key === 'key5999');
    expect(last).toEqual([{ endpoint: 'b:1', key: 'key5999' }]);
  });

  it('sends the operations of an unreachable node to the next owner', async () => {
    const { cluster, client } = await routed();
    cluster.node('b:1').up = false;
    for (let turn = 0; turn < 8; turn += 1) await cluster.settle(client.getMany(keys));
    for (let turn = 0; turn < 8; turn += 1) {
      const from = cluster.calls.length;
      expect(await cluster.settle(client.getMany(keys))).toEqual(keys.map(() => undefined));
      const gets = sent(cluster, 'get', from);
      expect(gets).toHaveLength(keys.length);
      for (const { key, endpoint } of gets) expect(ownersOf(key)).toContain(endpoint);
      expect(askedFor(cluster, 'get', from)).not.toContain('b:1');
    }
  });

  it('comes back to a node that is up again', async () => {
    const { cluster, client } = await routed();
    cluster.node('b:1').up = false;
    for (let turn = 0; turn < 8; turn += 1) await cluster.settle(client.getMany(keys));
    cluster.node('b:1').up = true;
    await cluster.timers.advanceAsync(31_000);
    for (let turn = 0; turn < 8; turn += 1) await cluster.settle(client.getMany(keys));
    const from = cluster.calls.length;
    // Each owner of a key is the preferred one for a while.
    for (let turn = 0; turn < 3 * quietPreferredTurns; turn += 1)
      await cluster.settle(client.getMany(keys.slice(0, 5), { consistency: 'one' }));
    expect(askedFor(cluster, 'get', from)).toContain('b:1');
  });

  it("uses only the listed endpoints if the members' addresses are unreachable", async () => {
    const cluster = createFakeCluster();
    cluster.describeResponse = ring;
    for (const address of members) cluster.node(address).up = false;
    const client = new KvClient(['outside:1'], {}, cluster.ports);
    for (let round = 0; round < 3; round += 1) {
      expect(await cluster.settle(client.getMany(keys))).toEqual(keys.map(() => undefined));
    }
    expect(askedFor(cluster, 'get')).toEqual(new Set(['outside:1']));
  });

  it("does not use a member's address at which another cluster answers", async () => {
    const cluster = createFakeCluster();
    cluster.describeResponse = ring;
    cluster.describedBy.set('b:1', { ...ring, clusterId: 'another' });
    const client = new KvClient(['a:1'], {}, cluster.ports);
    for (let turn = 0; turn < 8; turn += 1) await cluster.settle(client.getMany(keys));
    expect(askedFor(cluster, 'get')).toEqual(new Set(['a:1', 'c:1', 'd:1']));
  });

  it('fetches the ring again after a wrong-epoch error', async () => {
    const { cluster, client } = await routed();
    cluster.describeResponse = {
      ...ring,
      epoch: 2,
      partitions: owners.map(() => ({ members: [4], leaving: [], joining: [] })),
    };
    await cluster.timers.advanceAsync(2_000);
    cluster.faults.get.push({ fail: new KvError('wrong-epoch', 'old') });
    for (let turn = 0; turn < 4; turn += 1) await cluster.settle(client.getMany(keys));
    const from = cluster.calls.length;
    for (let turn = 0; turn < 8; turn += 1) await cluster.settle(client.getMany(keys));
    expect(askedFor(cluster, 'get', from)).toEqual(new Set(['d:1']));
  });

  it('sends atomic operations and transactions to a new primary within one epoch, and still spreads gets', async () => {
    const { cluster, client } = await routed({ describe: everythingEverywhere });
    const partitions = owners.map(() => ({ members: [3, 4, 1, 2], leaving: [], joining: [] }));
    cluster.describeResponse = { ...everythingEverywhere, partitions };
    await cluster.timers.advanceAsync(ringRefreshMs + ringAgeMsMax + 1);
    const burst = Array.from({ length: 4 * ringLookOperations }, (_, index) => `key${index}`);
    await cluster.settle(client.getMany(burst));

    const from = cluster.calls.length;
    await cluster.settle(client.getMany(burst));
    await cluster.settle(Promise.all(keys.map((key) => client.increment(key))));
    expect(askedFor(cluster, 'increment', from)).toEqual(new Set(['c:1']));
    expect(askedFor(cluster, 'get', from).size).toBeGreaterThan(1);

    const later = cluster.calls.length;
    await cluster.settle(client.transaction((tx) => Promise.all(keys.map((key) => tx.get(key)))));
    expect(askedFor(cluster, 'get', later)).toEqual(new Set(['c:1']));
  });

  it('can be turned off', async () => {
    const { cluster } = await routed({ options: { routing: false } });
    expect(askedFor(cluster, 'get')).toEqual(new Set(['a:1']));
    // The client asks once, to learn its cluster.
    expect(cluster.described).toEqual(['a:1']);
  });
});
