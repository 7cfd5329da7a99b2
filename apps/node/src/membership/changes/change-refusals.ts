/** Why a change of the members cannot be made, and what the operator can do about it. */
import { KvError } from '@kv/errors';
import {
  type Heartbeats,
  judgeQuorums,
  memberNumbered,
  replicaSetsOf,
  type QuorumState,
  type Shortage,
  type View,
} from '@kv/membership';

const mebibyte = 1024 * 1024;

/** Returns the error for a change that may be possible later. */
export function notNow(message: string): KvError {
  return new KvError('unavailable', message, { outcome: 'not-applied' });
}

export function notMember({ members }: View): KvError {
  const addresses = members.map(({ address }) => address).join();
  return notNow(`this node was removed from its cluster: ask a member, with --endpoints ${addresses}`);
}

const withoutQuorum: Readonly<Record<QuorumState, string>> = {
  present:
    'some partitions would have no quorum among their new replicas: bring back the nodes that are down, or remove them all in one command, with --factor if too few are left',
  healing:
    'some partitions have no quorum until their replicas are rebuilt: try again when kv doctor finds none',
  lost: 'some partitions have no quorum: bring back the nodes that are down, or run kv recover if they are gone for good',
};

/** Says why some partitions have no quorum, or would have none. */
export function noQuorum(view: View, heartbeats: Heartbeats): KvError {
  const { overall } = judgeQuorums(replicaSetsOf(view), heartbeats);
  return notNow(damageMessage(view, heartbeats) ?? withoutQuorum[overall]);
}

/** Names a member that refuses a partition, if there is one. No partition can move then, even while every member runs. */
export function damageMessage({ members }: View, heartbeats: Heartbeats): string | undefined {
  const refusing = members.find(({ number }) => heartbeats.get(number)?.refused !== undefined);
  if (refusing === undefined) return undefined;
  return `the members cannot change, because ${refusing.id} holds the only copy of some partitions and it is damaged or lost, or too many of their copies are: run kv doctor, which says how to use kv recover, and then ask again`;
}

export function shortageMessage(view: View, { member, bytesNeeded, bytesMax }: Shortage): string {
  const { id } = memberNumbered(view, member)!;
  return `${id} needs about ${told(bytesNeeded)} of memory for its partitions, and its limit is ${told(bytesMax)}: raise its --memory-limit, or delete keys`;
}

/** @param isGuessed whether the limit is that of another member */
export function silentShortageMessage(view: View, shortage: Shortage, isGuessed: boolean): string {
  const { id } = memberNumbered(view, shortage.member)!;
  const limit = isGuessed ? 'the limits of the replicas that answer suggest only' : 'its last known limit is';
  return (
    `${id} does not answer, and would need about ${told(shortage.bytesNeeded)} of memory for its ` +
    `partitions, while ${limit} ${told(shortage.bytesMax)}: use kv node replace with the old node's ` +
    `--zone and --weight, start ${id} with enough memory, or delete keys. If ${id} is gone for good, ` +
    'remove both in one command'
  );
}

export function transitShortageMessage(view: View, { member, bytesNeeded, bytesMax }: Shortage): string {
  const { id } = memberNumbered(view, member)!;
  return `${id} needs about ${told(bytesNeeded)} of memory while it holds both its old and its new partitions, and its limit is ${told(bytesMax)}: raise its --memory-limit, add members, or delete keys`;
}

function told(bytes: number): string {
  return `${bytes} bytes (${(bytes / mebibyte).toFixed(1)} MiB)`;
}
