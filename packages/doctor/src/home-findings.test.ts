import { describe, expect, it } from '@jest/globals';
import type { NodeStatus } from '@kv/proto';

import { homeFindings } from './home-findings.js';

const ids = ['a', 'b', 'c'];
const members = ids.map((id, index) => ({ id, number: index + 1, address: `${id}:1`, zone: '' }));

/** The home is a. The round trips are those between a and b, a and c, and b and c. */
function adviceFor([ab, ac, bc]: readonly number[], told: Record<string, Partial<NodeStatus>> = {}) {
  const between: Record<string, number | undefined> = { ab, ac, bc };
  const nodes = ids.map((id) => {
    const roundTrips = ids
      .filter((other) => other !== id)
      .map((other) => ({ id: other, roundTripMs: between[[id, other].sort().join('')]! }));
    const status = { id, weight: 1, roundTrips, ...told[id] } as NodeStatus;
    return { address: `${id}:1`, status, vitals: undefined, askedAtMs: 0, answeredAtMs: 0 };
  });
  const cluster = { replicationFactor: 3, members, partitions: [[1, 2, 3]] };
  return [...homeFindings(cluster, nodes)].map(({ advice }) => advice);
}

describe('the doctor, on homes', () => {
  it.each([[[70, 70, 2]], [[70, 90, 20]]])('names a nearer home at round trips of %j', (roundTripsMs) => {
    expect(adviceFor(roundTripsMs)).toEqual([expect.stringContaining('restart b with `--weight 2`.')]);
  });

  it('advises a weight above that of the present home', () => {
    expect(adviceFor([70, 70, 2], { a: { weight: 4 } })).toEqual([expect.stringContaining('--weight 8')]);
  });

  it('names only the remaining node when the advice for a zone has been followed halfway', () => {
    const six = [1, 2, 3, 4, 5, 6].map((number) => ({
      id: `n${number}`,
      number,
      address: `n${number}:1`,
      zone: ids[(number - 1) % 3]!,
    }));
    const nodes = six.map(({ id, address, zone }) => {
      const roundTrips = six.map((other) => ({
        id: other.id,
        roundTripMs: (zone === 'a') === (other.zone === 'a') ? 2 : 70,
      }));
      const status = { id, weight: id === 'n3' ? 2 : 1, roundTrips } as Partial<NodeStatus> as NodeStatus;
      return { address, status, vitals: undefined, askedAtMs: 0, answeredAtMs: 0 };
    });
    const partitions = [
      ...Array<number[]>(512).fill([3, 1, 2]),
      ...Array<number[]>(342).fill([4, 6, 5]),
      ...Array<number[]>(170).fill([5, 3, 4]),
    ];

    const [finding] = homeFindings({ replicationFactor: 3, members: six, partitions }, nodes);

    expect(finding?.advice).toMatch(/restart n6 with `--weight 2`\. .* equal shares/);
  });

  it.each([[[0.1, 0.1, 0.1]], [[8, 8, 8]], [[8, 8, 0.1]], [[2, 70, 70]], [[20, 70, 90]], [[250, 200, 150]]])(
    'says nothing at round trips of %j',
    (roundTripsMs) => {
      expect(adviceFor(roundTripsMs)).toEqual([]);
    },
  );

  it('says nothing while a member reports no round trips, or the home reaches no peer', () => {
    expect(adviceFor([70, 70, 2], { c: { roundTrips: undefined, weight: undefined } })).toEqual([]);
    expect(adviceFor([70, 70, 2], { a: { roundTrips: [] } })).toEqual([]);
  });
});
