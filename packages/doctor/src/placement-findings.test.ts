import { describe, expect, it } from '@jest/globals';
import { firstView, ownerLists, type View, withOwners } from '@kv/membership';
import type { ClusterDescription } from '@kv/proto';

import { placementFindings } from './placement-findings.js';

function findingsOf(hosts: readonly string[], { isGrouped = true, replicationFactor = 3 } = {}): string[] {
  const founders = hosts.map((host, index) => ({ id: `n${index + 1}`, address: `${host}:${index + 1}` }));
  const { members, layout } = firstView(founders, { partitions: 256, replicationFactor, isGrouped });
  return findingsIn({ members, layout });
}

/** Each member has a host of its own. `voters` stands for those that release 0.6 has chosen. */
function findingsInZones(zones: string, replicationFactor = 3, voters?: readonly number[]): string[] {
  const founders = zones
    .split(',')
    .map((zone, index) => ({ id: `n${index + 1}`, address: `h${index}:1`, zone }));
  const { members, next } = withOwners(
    firstView(founders, { partitions: 256, replicationFactor, isGrouped: true }),
    [],
  );
  return findingsIn({ members, layout: { ...next!, voters: voters ?? next!.voters } });
}

function findingsIn({ members, layout }: Pick<View, 'members' | 'layout'>): string[] {
  const { replicationFactor, voters } = layout;
  const cluster: ClusterDescription = {
    ...{ epoch: 1, clusterId: '', replicationFactor, keyHash: { algorithm: 'xxh32', seed: 0, shift: 24 } },
    members: members.map((member) => ({
      ...member,
      state: 'up',
      ...(voters.includes(member.number) && { isVoter: true }),
    })),
    partitions: ownerLists(layout),
  };
  return [...placementFindings(cluster)].map(({ what, advice }) => `${what}\n${advice}`);
}

describe('the doctor, on where copies lie', () => {
  it('tells what a rebalance gains', () => {
    expect(findingsOf('a b c d e f g h i'.split(' '), { isGrouped: false })).toEqual([
      expect.stringMatching(
        /where about 3 would do\n.*kv node rebalance.*25 % of the cases instead of 100 %/,
      ),
    ]);
  });

  it('names each host that holds a majority of some partition', () => {
    expect(findingsOf(['a', 'A', 'b', 'b', 'c', 'c'])).toEqual([
      expect.stringMatching(/^128 of 256 partitions .* host a fails.* n1, n2\nRestart each node .* --zone/),
      expect.stringMatching(/host c fails/),
    ]);
  });

  it('says when zones cannot help, because the machines are too few', () => {
    expect(findingsOf(['[::2]', '[::2]', '[::3]'])).toEqual([
      expect.stringMatching(/host \[::2\] fails.*\n3 copies need 3 machines .* there are 2/),
    ]);
  });

  it.each([
    ['all nodes share one machine', ['localhost', '127.0.0.1', '[::1]'], 3],
    ['every group spans the machines', ['a', 'b', 'c', 'a', 'b', 'c'], 3],
    ['keys have one copy', ['a', 'a', 'b'], 1],
  ])('finds nothing where %s', (_, hosts, replicationFactor) => {
    expect(findingsOf(hosts, { replicationFactor })).toEqual([]);
  });
});

describe('the doctor, on zones', () => {
  it.each<[string, number, RegExp]>([
    ['a,a,a', 3, /^256 of 256 partitions .* zone a fails\n.* they are in 1/],
    ['a,a,b', 3, /^256 of 256 partitions .* zone a fails\n.* they are in 2/],
    ['a,a,b,c', 4, /zone a fails\nThese zones cannot hold 4 copies/],
    ['a,b,', 3, /^some nodes have a zone, but not n3/],
  ])('warns of the zones "%s" with %d copies', (zones, copies, finding) => {
    expect(findingsInZones(zones, copies)).toEqual([expect.stringMatching(finding)]);
  });

  it('warns if one zone holds half of the voters', () => {
    expect(findingsInZones('a,a,b,c', 3, [1, 2, 3, 4])).toEqual([
      expect.stringMatching(/^the voters lose their quorum if zone a fails.*\n.*kv node factor 3/),
    ]);
  });

  it.each(['a,b,c', 'a,a,b,c', 'a,a,a,b,c', ',,'])('finds nothing in the zones "%s"', (zones) => {
    expect(findingsInZones(zones)).toEqual([]);
  });
});
