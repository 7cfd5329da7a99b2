import { expect, it } from '@jest/globals';

import type { Cluster, Examined } from './finding.js';
import { memberFindings } from './member-findings.js';

/** Returns the one finding about a cluster with these zones, whose first member does not answer. */
function findingIn(zones: readonly string[], weight = 1) {
  const members = zones.map((zone, index) => ({
    id: `n${index + 1}`,
    number: index + 1,
    address: '',
    zone,
    isVoter: true as const,
  }));
  const cluster: Cluster = { members, replicationFactor: 3, partitions: [[1, 2, 3]] };
  const nodes = members
    .slice(1)
    .map(({ id }) => ({ status: { id, weight, serving: true, damagedPartitions: [] } }));
  const [finding] = memberFindings(cluster, nodes as unknown as Examined[], [
    { id: 'n1', reason: 'refused' },
  ]);
  return { advice: finding!.advice, actions: finding!.remedies!.map(({ action }) => action) };
}

it('advises replacing a member within its zone before removing it', () => {
  expect(findingIn(['a', 'b', 'c', 'a'])).toEqual({
    advice: expect.stringContaining('run `kv node replace n1 ID@HOST:PORT --zone a` or `kv node remove n1`.'),
    actions: ['start', 'replace', 'remove'],
  });
});

it('advises removing a member without a zone first', () => {
  expect(findingIn(['', '', '', ''])).toEqual({
    advice: expect.stringContaining('run `kv node remove n1` or `kv node replace n1 ID@HOST:PORT`.'),
    actions: ['start', 'remove', 'replace'],
  });
});

it('asks for the weight of the replaced member if the cluster uses weights', () => {
  expect(findingIn(['a', 'b', 'c', 'a'], 3).advice).toContain('--zone a --weight ITS_WEIGHT`');
});
