import { createLocalReplica, type Decisions, soundDecisions } from '@kv/replication';

import type { DeliberateBug } from './deliberate-bug.js';
import { changingConnections } from './seams.js';

/** A node makes this many correct verdicts before the bug shows. */
const soundVerdicts = 200;

/** Bugs that lose no data and give no wrong answer, but make operations fail that should succeed. */
export const availabilityBugs: readonly DeliberateBug[] = [
  {
    name: 'one-owner-too-many',
    breaks: 'after a while writes wait for one owner more than a majority, and fail while one is away',
    rule: 'Acknowledgement',
    checker: 'available',
    profile: 'available',
    composition: () => {
      let verdicts = 0;
      const writeVerdict: Decisions['writeVerdict'] = (tally) => {
        verdicts += 1;
        const required = verdicts > soundVerdicts ? tally.required + 1 : tally.required;
        return soundDecisions.writeVerdict({ ...tally, required });
      };
      return { decisions: { writeVerdict } };
    },
  },
  {
    name: 'stop-ignores-leases',
    breaks:
      'an owner stops between its promise and the record, so an update ends unknown in a graceful restart',
    rule: 'Ballots',
    checker: 'available',
    profile: 'updates-calm',
    composition: () => ({ localReplica: (ports) => createLocalReplica({ ...ports, leaseDrain: undefined }) }),
  },
  {
    name: 'sickness-not-told',
    breaks: 'clients never hear that a node is cut off, so their updates wait there until the deadline',
    rule: 'Failure detection',
    checker: 'available',
    profile: 'sick-node',
    composition: () => ({}),
    clientTransport: changingConnections((sound) => ({
      status: async (request, options) => ({ ...(await sound.status(request, options)), sick: false }),
      check: async (request, options) => ({ ...(await sound.check!(request, options)), sick: false }),
    })),
  },
  {
    name: 'work-is-not-limited',
    breaks: 'nodes begin all work at once, so a burst ends unknown and makes them seem sick',
    rule: 'Work limit',
    checker: 'overload',
    profile: 'overload',
    composition: () => ({ workLimitMin: Infinity }),
  },
];
