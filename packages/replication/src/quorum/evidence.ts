import type { Timestamp } from '@kv/hlc';
import type { RecordView } from '@kv/storage';

import type { Incarnation, ReplyFacts } from '../messages/replies.js';
import { incarnationOf } from './incarnations.js';

/**
 * Where records that are passed on were seen (rule 9). A record below a replica's floor may have been deleted and purged since: the
 * replica takes it only from a copy that had entered the same round, and that still counts.
 */
export interface Evidence {
  /** The lowest of the sources', before they looked. */
  readonly purgeFloor: Timestamp;
  readonly sources: readonly Incarnation[];
}

/** A record that these members lack. */
export interface Repair {
  readonly record: RecordView;
  readonly evidence: Evidence;
  readonly to: readonly number[];
}

/** What a member knows of rounds and losses. */
export type Knowledge = Pick<ReplyFacts, 'purgeFloor' | 'incarnations'>;

export function evidenceOf(member: number, reply: Knowledge): Evidence {
  return { purgeFloor: reply.purgeFloor, sources: [{ member, incarnation: incarnationOf(member, reply) }] };
}

export function isCurrent({ purgeFloor, sources }: Evidence, known: Knowledge): boolean {
  if (purgeFloor < known.purgeFloor) return false;
  return sources.every(({ member, incarnation }) => incarnation >= incarnationOf(member, known));
}

/** Of records that travel together: current only where that of each is. */
export function weakestEvidence(all: readonly Evidence[]): Evidence {
  const oldest = new Map<number, Incarnation>();
  for (const source of all.flatMap(({ sources }) => sources)) {
    if (source.incarnation < (oldest.get(source.member)?.incarnation ?? Infinity))
      oldest.set(source.member, source);
  }
  const purgeFloor = Math.min(...all.map((each) => each.purgeFloor)) as Timestamp;
  return { purgeFloor, sources: [...oldest.values()] };
}
