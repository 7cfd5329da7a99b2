import type { DeliberateBug } from './deliberate-bug.js';
import { deciding, replacing } from './seams.js';

/** Bugs in the coordination of updates. */
export const updateBugs: readonly DeliberateBug[] = [
  {
    name: 'one-version-for-a-batch',
    breaks:
      'all updates of a batch get the ballot as their version, so a condition holds for a value that its caller never saw',
    rule: 'Ballots',
    checker: 'no-phantom',
    profile: 'updates-calm',
    ...replacing({
      file: 'replication/coordinator/updates/update-batch.js',
      code: 'runUpdatesUpTo(ballot, base, awaited,',
      instead: 'runUpdatesUpTo(ballot, base, awaited.map(({ caller }) => ({ caller, version: ballot })),',
    }),
  },
  {
    name: 'presence-forwarded-as-write',
    breaks: 'the primary of a key is not told that a write needs a value, and brings a deleted key back',
    rule: 'Presence',
    checker: 'compare-and-set',
    profile: 'updates-calm',
    ...replacing({
      file: 'node/messages/update-messages.js',
      code: 'isPresence(update.condition) ? UpdateKind.WRITE_IF_PRESENT',
      instead: 'false ? UpdateKind.WRITE_IF_PRESENT',
    }),
  },
  {
    name: 'digest-not-compared',
    breaks: 'a write with a digest replaces a value that its caller never saw',
    rule: 'Presence',
    checker: 'compare-and-set',
    profile: 'updates-calm',
    ...replacing({
      file: 'replication/quorum/update.js',
      code: 'isPresent(condition, value)',
      instead: 'value !== undefined',
    }),
  },
  {
    name: 'expiry-by-the-ballot',
    breaks: 'an update finds an entry alive that has expired by the clock of an owner',
    rule: 'Accept',
    checker: 'compare-and-set',
    profile: 'updates-races',
    composition: deciding({ expiryTime: ({ ballot }) => ballot }),
  },
  {
    name: 'unchanged-state-not-written',
    breaks:
      'a ballot that changes nothing writes nothing, so an earlier try can take effect after its answers',
    rule: 'Accept',
    checker: 'compare-and-set',
    profile: 'updates-races',
    ...replacing({
      file: 'replication/coordinator/updates/update-batch.js',
      code: 'async #accept(proposal, run, asked) {',
      instead: `async #accept(proposal, run, asked) {
        if (run.changes.length === 0) {
          for (const update of this.#updates) this.#answer(update, run);
          return true;
        }`,
    }),
  },
  {
    name: 'read-after-a-try',
    breaks: 'a batch of updates is answered from a read although its earlier try may still take effect',
    rule: 'Strong reads',
    checker: 'compare-and-set',
    profile: 'updates-races',
    composition: deciding({ readsFirst: () => true }),
  },
  {
    name: 'overtaken-try-runs-again',
    breaks: 'an update is applied again though another write may have built on its try',
    rule: 'Update retries',
    checker: 'compare-and-set',
    profile: 'updates-races',
    ...replacing({
      file: 'replication/coordinator/updates/update-batch.js',
      code: "fate === 'in-doubt'",
      instead: 'false',
    }),
  },
  {
    name: 'unknown-update-forwarded-again',
    breaks: 'a node forwards an update to the next owner though the first may have applied it',
    rule: 'Update retries',
    checker: 'counters',
    profile: 'updates-races',
    ...replacing({
      file: 'replication/coordinator/updates/forwarding.js',
      code: 'isTraceless && isOfThatMember(error)',
      instead: 'isOfThatMember(error)',
    }),
  },
];
