import type { LeadDecisions } from '@kv/hlc';
import type { NodeComposition } from '@kv/node';

import type { DeliberateBug } from './deliberate-bug.js';

/**
 * Each of these bugs omits one clause of the rule that lets a cluster continue when most clocks are
 * corrected. The other clauses need rarer histories, and are tested in packages/hlc/src/lead.test.ts.
 */
export const clockBugs: readonly DeliberateBug[] = [
  {
    name: 'own-clock-is-enough',
    breaks: 'a member issues timestamps and stores its time before any peer has confirmed its clock',
    rule: '38',
    checker: 'drift',
    profile: 'majority-clocks',
    composition: leading({ isVouchedFor: () => true }),
  },
  {
    name: 'reached-time-forgotten',
    breaks: 'the time that the cluster had reached is forgotten when all members stop',
    rule: '38',
    checker: 'liveness',
    profile: 'majority-clocks',
    composition: leading({ remembered: () => 0 }),
  },
];

function leading(leadDecisions: Partial<LeadDecisions>): () => NodeComposition {
  return () => ({ leadDecisions });
}
