import { zeroTimestamp } from '@kv/hlc';
import type { NodeComposition } from '@kv/node';
import type { Purging } from '@kv/storage';

import type { DeliberateBug } from './deliberate-bug.js';
import { answering, changed, type Replacement, replacing, replicaOver, storing } from './seams.js';

/** Overrides parts of the engine's purging. */
function purgingSo(change: (sound: Purging) => Partial<Purging>): () => NodeComposition {
  return storing(({ purging }) => ({ purging: changed(purging, change(purging)) }));
}

/** Removes one of the conditions under which members are left out. */
function ignoring(name: string, breaks: string, replacement: Replacement): DeliberateBug {
  const profile = 'zones-purging-conditions';
  return { name, breaks, rule: 'Absent owners', checker: 'available', profile, ...replacing(replacement) };
}

/** Bugs in how deleted and expired records are freed. */
export const purgeBugs: readonly DeliberateBug[] = [
  {
    name: 'purged-without-proof',
    breaks: 'tombstones are purged although an owner still has the value',
    rule: 'Purge rounds',
    checker: 'resurrection',
    profile: 'deletes',
    ...replacing({
      file: 'replication/purge/proof.js',
      code: 'isSame(report)',
      instead: 'true',
    }),
  },
  {
    name: 'digest-after-promise',
    breaks: 'an owner takes its digests when its promise is durable, not when it gives it',
    rule: 'Purge rounds',
    checker: 'purge-proof',
    profile: 'purging',
    composition: purgingSo((sound) => ({
      enter: (floor) => sound.enter(floor).then(() => sound.enter(floor)),
    })),
  },
  {
    name: 'promise-not-kept',
    breaks: 'an owner stores writes below its floor',
    rule: 'Purge rounds',
    checker: 'purge-proof',
    profile: 'late-for-purge',
    composition: answering((ports) => {
      const replica = replicaOver(ports, ({ purging }) => ({
        purging: changed(purging, { floor: zeroTimestamp }),
      }));
      return { writeBatch: (batch) => replica.writeBatch(batch) };
    }),
  },
  {
    name: 'promise-forgotten',
    breaks: 'after a restart an owner has no floor until the next round',
    rule: 'Purge rounds',
    checker: 'purge-proof',
    profile: 'crashes',
    composition: purgingSo((sound) => {
      const forgotten = sound.floor;
      return {
        get floor() {
          return sound.floor === forgotten ? zeroTimestamp : sound.floor;
        },
      };
    }),
  },
  {
    name: 'old-evidence-accepted',
    breaks: 'a write-back is stored even if its record was read before a purge',
    rule: 'Evidence',
    checker: 'resurrection',
    profile: 'late-for-purge',
    composition: answering(({ engine }, sound) => ({
      repairBatch: (batch) =>
        sound.repairBatch({ ...batch, evidence: { purgeFloor: engine.purging.floor, sources: [] } }),
    })),
  },
  {
    name: 'rounds-mixed',
    breaks: 'a reply from before a purge is treated as if it had the newer floor of the other replies',
    rule: 'Evidence',
    checker: 'resurrection',
    profile: 'late-for-purge',
    ...replacing({
      file: 'replication/quorum/read-core.js',
      code: 'return best;',
      instead: `const floors = this.#owners.map(({ answer }) => answer?.purgeFloor ?? 0);
        return { ...best, purgeFloor: Math.max(...floors) };`,
    }),
  },
  {
    name: 'absent-owner-counts',
    breaks: 'an owner is left out of proofs and keeps its incarnation, so it counts as soon as it is back',
    rule: 'Absent owners',
    checker: 'visible',
    profile: 'deletes',
    ...replacing({
      file: 'replication/purge/purger.js',
      code: '(partition), (member) => membership.isLeftOut(member)',
      instead: '(partition), (member) => this.#attendance.isAway(member)',
    }),
  },
  {
    name: 'absent-zone-counts',
    breaks:
      'only the first of several absent members gets a new incarnation, but proofs do without all of them',
    rule: 'Absent owners',
    checker: 'resurrection',
    profile: 'zones-purging',
    ...replacing(
      {
        file: 'replication/purge/absentees.js',
        code: 'absent.filter(',
        instead: 'absent.slice(0, 1).filter(',
      },
      {
        file: 'replication/purge/purger.js',
        code: '(partition), (member) => membership.isLeftOut(member)',
        instead: `(partition), (member) => membership.isLeftOut(member) ||
          (this.#attendance.isAway(member) && this.#options.peers.some((peer) => membership.isLeftOut(peer)))`,
      },
    ),
  },
  ignoring('left-out-without-agreement', 'a zone is left out although only one other zone misses it', {
    file: 'replication/purge/proof.js',
    code: 'missesSame(report) &&',
    instead: '',
  }),
  ignoring('left-out-beside-suspect', 'a zone is left out although another member has lost its copies', {
    file: 'replication/purge/proof.js',
    code: '&& report.suspects.size === 0',
    instead: '',
  }),
  ignoring('left-out-of-five-copies', 'a zone is left out although proofs with five copies still need it', {
    file: 'replication/purge/purger.js',
    code: 'this.#ports.replicationFactor === 3 &&',
    instead: '',
  }),
  ignoring('left-out-amid-change', 'a zone is left out while the members change', {
    file: 'node/epochs/background-work.js',
    code: 'view.next === undefined &&',
    instead: '',
  }),
  ignoring('most-owners-left-out', 'two owners of one partition are left out', {
    file: 'node/epochs/background-work.js',
    code: 'hasQuorums(view.layout,',
    instead: 'hasQuorums({ ...view.layout, owners: [] },',
  }),
  ignoring('most-voters-left-out', 'a majority of the voters is left out', {
    file: 'node/epochs/background-work.js',
    code: 'hasQuorums(view.layout,',
    instead: 'hasQuorums({ ...view.layout, voters: view.layout.members },',
  }),
  {
    name: 'rebuild-keeps-purged',
    breaks: 'an owner that was left out keeps the values whose deletes the others purged',
    rule: 'Purge rounds',
    checker: 'resurrection',
    profile: 'purging',
    composition: purgingSo(() => ({ discard: () => undefined })),
  },
  {
    name: 'nothing-freed',
    breaks: 'records that were proved safe to purge stay in memory',
    rule: 'Purge rounds',
    checker: 'liveness',
    profile: 'purging',
    composition: purgingSo(() => ({ flush: () => Promise.resolve() })),
  },
];
