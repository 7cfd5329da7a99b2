import { type DescribeResponse, MemberState } from '@kv/proto';

import { KvClient, type KvClientOptions } from '../src/index.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';

/** The members of the largest cluster in these tests. */
export const members = ['a:1', 'b:1', 'c:1', 'd:1', 'e:1'];

/** Returns a ring in which the first `replicationFactor` members own every key. */
export function ringOf(replicationFactor: number): DescribeResponse {
  const numbers = members.slice(0, replicationFactor).map((_, index) => index + 1);
  return {
    epoch: 1,
    isChanging: false,
    isRecovery: false,
    clusterId: 'c',
    replicationFactor,
    members: numbers.map((number) => {
      const address = members[number - 1]!;
      return {
        id: address,
        number,
        address,
        zone: '',
        role: '',
        partitionsLeft: 0,
        isVoter: true,
        state: MemberState.UP,
      };
    }),
    partitions: [{ members: numbers, leaving: [], joining: [] }],
    keyHash: { algorithm: 'xxh32', seed: 0, shift: 32 },
  };
}

/** A client that knows the ring and has met every member. */
export async function routed(
  options: KvClientOptions = {},
  replicationFactor = 3,
  ring = ringOf(replicationFactor),
) {
  const cluster = createFakeCluster();
  cluster.describeResponse = ring;
  cluster.stored.set('k', Buffer.from('v'));
  const client = new KvClient(['a:1'], options, cluster.ports);
  for (let round = 0; round < 3; round += 1) await cluster.settle(client.get('warm', { consistency: 'one' }));
  const from = cluster.calls.length;
  return { cluster, client, asked: () => askedSince(cluster, from) };
}

export type World = Awaited<ReturnType<typeof routed>>;

/** Returns the method and endpoint of each request from this index on. */
export function askedSince(cluster: FakeCluster, from: number): { method: string; endpoint: string }[] {
  return cluster.calls
    .slice(from)
    .filter(({ method }) => method !== 'status')
    .map(({ method, endpoint }) => ({ method, endpoint }));
}

export const methodsOf = ({ asked }: World): string[] => asked().map(({ method }) => method);

/** Clients and clusters in which nodes coordinate everything: options, and the replication factor. */
export const leavingAllToNodes: [string, KvClientOptions, number][] = [
  ['with coordinating: false', { coordinating: false }, 3],
  ['without hedging', { hedging: false }, 3],
  ['without routing', { routing: false }, 3],
  ['if a majority is more than two', {}, 5],
  ['if there is only one copy', {}, 1],
];
