/**
 * Lets the remaining sources of a watch stand in for one that is lost (rule *Watch sources*).
 * The lost one may have completed a write without giving notice.
 * Some of the others then hold that write, and some lack it. Repairing them makes the latter give notice.
 */
import { KvError } from '@kv/errors';

import {
  digestsPerQuestionMax,
  reconciledPartitionsMax,
  reconcileLooks,
  scanPageRecordsMax,
  sourceSilenceMsMax,
} from '../../limits.js';
import type { DigestReply } from '../../messages/replies.js';
import { countOwners } from '../../quorum/consistency-level.js';
import { Incarnations, incarnationOf } from '../../quorum/incarnations.js';
import { groupsOf } from '../../repair/background.js';
import { type Context, requiredFor } from '../context.js';
import { partitionPage } from '../scans/scan.js';

/** Returns the partitions that have no owners but these. */
export function partitionsAmong({ options, placement }: Context, members: readonly number[]): number[] {
  const all = Array.from({ length: options.partitions }, (_, partition) => partition);
  return all.filter((partition) => placement.owners(partition).every((owner) => members.includes(owner)));
}

/** Returns whether the members that the context reaches are a quorum of each of these partitions. */
export function reachesQuorum(context: Context, partitions: readonly number[]): boolean {
  const required = requiredFor(context, 'quorum');
  return partitions.every(
    (partition) =>
      countOwners(reachedOwners(context, partition), context.placement.joint?.(partition)) >= required,
  );
}

/**
 * Resolves once a quorum of the members that the context reaches holds each record that a quorum of all owners held at the call.
 * Partitions with equal digests need nothing. The others are scanned, which writes back what differs (rule *Strong reads*).
 *
 * @throws KvError if these members are no quorum, or differ so much that a new listing is faster
 */
export async function reconcile(context: Context, partitions: readonly number[]): Promise<void> {
  if (!reachesQuorum(context, partitions)) throw new KvError('unavailable', 'too few replicas are left');
  // A partition that is being written differs until the record has arrived everywhere, so it gets several looks.
  let differing = partitions;
  for (let look = 0; look < reconcileLooks && differing.length > 0; look += 1) {
    const groups = groupsOf(differing, digestsPerQuestionMax);
    differing = (await Promise.all(groups.map((group) => differingAmong(context, group)))).flat();
  }
  if (differing.length > reconciledPartitionsMax)
    throw new KvError('unavailable', 'the remaining replicas differ too much');
  for (const group of groupsOf(differing, context.options.scanAheadPages))
    await Promise.all(group.map((partition) => scanThrough(context, partition)));
}

function reachedOwners({ placement, replica }: Context, partition: number): number[] {
  return placement.owners(partition).filter((member) => replica(member) !== undefined);
}

/** An owner that does not answer, or may have lost records, counts as different. The scan then decides whether the rest are a quorum. */
async function differingAmong(context: Context, partitions: readonly number[]): Promise<number[]> {
  const ownersOfEach = partitions.map((partition) => reachedOwners(context, partition));
  const incarnations = new Incarnations(context.decisions);
  const replies = new Map<number, DigestReply>();
  const ask = async (member: number): Promise<void> => {
    const reply = await context.replica(member)!.digest({ partitions, deadlineMs: sourceSilenceMsMax });
    incarnations.hear(reply);
    replies.set(member, reply);
  };
  await Promise.allSettled([...new Set(ownersOfEach.flat())].map(ask));
  const wordsOf = (member: number, index: number): string | undefined => {
    const reply = replies.get(member);
    if (reply?.kind !== 'digests' || incarnations.isOutdated(member, incarnationOf(member, reply))) return;
    const digest = reply.digests[index];
    return digest?.kind === 'digest' && !digest.suspect ? digest.words.join() : undefined;
  };
  return partitions.filter((_, index) => {
    const words = new Set(ownersOfEach[index]!.map((member) => wordsOf(member, index)));
    return words.size !== 1 || words.has(undefined);
  });
}

async function scanThrough(context: Context, partition: number): Promise<void> {
  const scan = { partition, prefix: noBytes, limit: scanPageRecordsMax, level: 'quorum' } as const;
  for (let after: Uint8Array | undefined = noBytes; after !== undefined;)
    ({ next: after } = await partitionPage(context, { ...scan, after }, {}));
}

const noBytes = new Uint8Array(0);
