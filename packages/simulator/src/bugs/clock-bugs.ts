import type { LeadDecisions } from '@kv/hlc';
import type { NodeComposition } from '@kv/node';

import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

/**
 * Each of these bugs omits one clause of the rules that let a cluster continue when wrong clocks are
 * corrected. The other clauses need rarer histories, and are tested in packages/hlc/src/lead.test.ts.
 */
export const clockBugs: readonly DeliberateBug[] = [
  {
    name: 'own-clock-is-enough',
    breaks: 'a member issues timestamps and stores its time before any peer has confirmed its clock',
    rule: 'Clock lead',
    checker: 'drift',
    profile: 'majority-clocks',
    composition: leading({ isVouchedFor: () => true }),
  },
  {
    name: 'reached-time-forgotten',
    breaks: 'the time that the cluster had reached is forgotten when all members stop',
    rule: 'Clock lead',
    checker: 'liveness',
    profile: 'majority-clocks',
    composition: leading({ remembered: () => 0 }),
  },
  {
    name: 'drifted-time-agreed',
    breaks:
      'a member takes the time of its own fast clock for agreed, and leads all others there once it is corrected',
    rule: 'Clock lead',
    checker: 'expiry',
    profile: 'drift',
    composition: leading({ agreedTime: ({ ownMs }) => ownMs }),
  },
  {
    name: 'any-reply-time-trusted',
    breaks: 'an entry expires by the time of one replica, however far that is ahead',
    rule: 'Expiry',
    checker: 'expiry',
    profile: 'drift',
    ...replacing({
      file: 'replication/coordinator/reads/replica-time.js',
      code: 'hlc.admits(hlcTime)',
      instead: 'true',
    }),
  },
];

function leading(leadDecisions: Partial<LeadDecisions>): () => NodeComposition {
  return () => ({ leadDecisions });
}
