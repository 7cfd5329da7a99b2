import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { soundViewDecisions, type ViewDecisions } from './decisions.js';
import {
  areVotesRebuilt,
  type Ballot,
  ballotAbove,
  mergedVotes,
  noVotes,
  propose,
  vote,
  type Vote,
} from './paxos.js';
import { firstView, withNewcomer } from './successors.js';

const view = firstView(
  ['a', 'b', 'c'].map((id) => ({ id, address: id })),
  { partitions: 1, replicationFactor: 3 },
);

/** Three proposers at once; messages are late, lost and doubled, and voters lose their disks. @returns the newcomers that were decided */
async function decidedIn(seed: number, { decisions = {} as Partial<ViewDecisions>, rebuilds = true }) {
  const random = createSeededRandom(seed);
  const voters = view.members.map(() => ({ votes: noVotes, incarnation: 1 }));
  const network: (() => void)[] = [];
  const decided = new Set<string>();
  const ask = (number: number, ballot: Ballot) =>
    new Promise<Vote & { incarnation: number }>((resolve, reject) => {
      const deliver = () => {
        const voter = voters[number - 1]!;
        const votes = vote(voter.votes, ballot);
        voter.votes = votes ?? voter.votes;
        const reply = { ...voter, isGranted: votes !== undefined };
        network.push(() => resolve(reply));
      };
      network.push(
        ...random.pick([[deliver], [deliver], [deliver, deliver], [() => reject(new Error('lost'))]]),
      );
    });
  const counts = (number: number, { incarnation }: { incarnation: number }) =>
    incarnation === voters[number - 1]!.incarnation;
  const proposers = [1, 2, 3].map(async (member) => {
    const value = withNewcomer(view, { id: `new${member}`, address: '' });
    for (let attempt = 0, ballot = 0; attempt < 3; attempt += 1) {
      ballot = ballotAbove(ballot, member);
      const successor = await propose<Vote & { incarnation: number }>(
        view,
        { ballot, value },
        { ask, counts, decisions: { ...soundViewDecisions, ...decisions } },
      );
      if (successor !== undefined) decided.add(successor.members.at(-1)!.id);
    }
  });
  while (network.length > 0) {
    network.splice(random.below(network.length), 1)[0]!();
    await new Promise(setImmediate);
    if (random.below(10) > 0) continue;
    const loser = random.pick(voters);
    loser.incarnation += 2;
    loser.votes = rebuilds
      ? mergedVotes(voters.filter((other) => other !== loser).map(({ votes }) => votes))
      : noVotes;
  }
  await Promise.all(proposers);
  return decided;
}

async function mostDecided(rules: Parameters<typeof decidedIn>[1]) {
  const runs = await Promise.all(Array.from({ length: 1_000 }, (_, seed) => decidedIn(seed, rules)));
  return Math.max(...runs.map(({ size }) => size));
}

describe('rule *Voters*: the successor of a view', () => {
  it('is one, whatever happens to messages and disks', async () => {
    expect(await mostDecided({})).toBe(1);
  });

  it.each([
    ['proposers keep their own value', { decisions: { proposal: (own: typeof view) => own } }],
    ['a voter that lost its disk votes at once', { rebuilds: false }],
  ])('would be several if %s', async (_name, rules) => {
    expect(await mostDecided(rules)).toBeGreaterThan(1);
  });

  it('is voted on again by who has heard three sound voters of five, or all others', () => {
    const heard = (...states: boolean[]) =>
      areVotesRebuilt(
        [1, 2, 3, 4, 5],
        1,
        new Map(states.map((areVotesWhole, index) => [index + 2, { areVotesWhole }])),
      );
    expect([
      heard(true, true),
      heard(true, true, false),
      heard(true, true, true),
      heard(false, false, false, false),
    ]).toEqual([false, false, true, true]);
  });
});
