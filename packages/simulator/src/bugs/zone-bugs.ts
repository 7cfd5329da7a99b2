import type { Layout, View, ViewDecisions } from '@kv/membership';

import type { DeliberateBug } from './deliberate-bug.js';
import { viewing } from './seams.js';

/** Bugs that show only where a zone holds half of the members or more. */
export const zoneBugs: readonly DeliberateBug[] = [
  {
    name: 'one-zone-vouches',
    breaks:
      'as many members as there are outside the largest zone vouch for a time, even if all are inside it',
    rule: 'Clock lead',
    checker: 'expiry',
    profile: 'zones',
    composition: countingClocks((members) => {
      const sizes = members.map(
        ({ zone }) => members.filter((other) => zone !== '' && other.zone === zone).length,
      );
      return Math.min(members.length, 2 * (members.length - Math.max(...sizes)) - 1);
    }),
  },
  {
    name: 'clocks-ignore-zones',
    breaks:
      'a time needs a majority of all members, so one that restarts without the largest zone never serves',
    rule: 'Clock lead',
    checker: 'available',
    profile: 'zones-two-faults',
    composition: countingClocks(({ length }) => length),
  },
  {
    name: 'voters-ignore-zones',
    breaks: 'the first five members vote, even if one zone then holds half of the votes',
    rule: 'Voters',
    checker: 'available',
    profile: 'zones-two-faults',
    composition: viewing({ proposal: (own, accepted) => accepted ?? withFiveVoters(own) }),
  },
];

/** Gives each member's clock one vote, and asks for a majority of `totalOf`. */
function countingClocks(
  totalOf: (members: Parameters<ViewDecisions['clockVotes']>[0]) => number,
): DeliberateBug['composition'] {
  return viewing({
    clockVotes: (members) => ({
      total: totalOf(members),
      byMember: new Map(members.map(({ number }) => [number, 1])),
    }),
  });
}

function withFiveVoters(view: View): View {
  const voting = (layout: Layout): Layout => ({ ...layout, voters: layout.members.slice(0, 5) });
  return { ...view, next: view.next && voting(view.next) };
}
