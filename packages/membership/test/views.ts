import type { CacheEstimates } from '../src/capacity.js';
import type { Heartbeat } from '../src/heartbeat.js';
import { noVotes } from '../src/paxos.js';
import { Planner } from '../src/planner.js';
import { firstView, withNewcomer } from '../src/successors.js';
import type { View } from '../src/view.js';

export const founded = (ids: string, replicationFactor = 3) =>
  firstView(
    ids.split('').map((id) => ({ id, address: id })),
    { partitions: 64, replicationFactor },
  );
export const joined = (view: View, id: string, more = {}) => withNewcomer(view, { id, address: id, ...more });
export const plannerOf = (view: View, estimates: Partial<CacheEstimates> = {}) =>
  new Planner(
    view,
    {
      noQuorumMs: 5,
      noProgressMs: 60,
      pinnedShare: () => 1,
      lastMemoryLimitOf: () => undefined,
      ...estimates,
    },
    0,
  );

export const allPartitions = new Set(Array.from({ length: 64 }, (_, partition) => partition));
/** The state of a member that missed a transfer. */
export const behind = { suspects: allPartitions, isRebuilding: true };
/** The state of a member that was started with an empty directory in place of its own. */
export const wiped = { ...behind, isIntact: false, hasLostDisk: true, areVotesWhole: false };

const well: Heartbeat = {
  ...{ isAdmitted: true, isRebuilding: false, isIntact: true, hasLostDisk: false, hasFilledUp: false },
  ...{ suspects: new Set(), areVotesWhole: true, votes: noVotes },
  ...{ partitionsLeft: 0, progress: 0, zone: '', weight: 0 },
  ...{ bytes: 6_400, memoryBytes: 6_400, memoryBytesMax: 1_000_000 },
};

export function beating(members: number[], changes: Record<number, Partial<Heartbeat>> = {}) {
  return new Map(members.map((member) => [member, { ...well, ...changes[member] }]));
}
