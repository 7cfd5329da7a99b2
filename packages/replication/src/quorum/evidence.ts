import type { Timestamp } from '@kv/hlc';
import type { RecordView } from '@kv/storage';

import type { Evidence, Incarnation, ReplyFacts } from '../messages/replies.js';
import { incarnationOf } from './incarnations.js';

/** A record that these members lack. */
export interface Repair {
  readonly record: RecordView;
  readonly evidence: Evidence;
  readonly to: readonly number[];
}

/** What a member knows of purge rounds and of losses of data. */
export type Knowledge = Pick<ReplyFacts, 'purgeFloor' | 'incarnations'>;

export function evidenceOf(member: number, reply: Knowledge): Evidence {
  return { purgeFloor: reply.purgeFloor, sources: [{ member, incarnation: incarnationOf(member, reply) }] };
}

export function isCurrent({ purgeFloor, sources }: Evidence, known: Knowledge): boolean {
  if (purgeFloor < known.purgeFloor) return false;
  return sources.every(({ member, incarnation }) => incarnation >= incarnationOf(member, known));
}

/** Combines the evidence of records that travel together. The result is current only if the evidence of each record is. */
export function weakestEvidence(all: readonly Evidence[]): Evidence {
  const oldest = new Map<number, Incarnation>();
  for (const source of all.flatMap(({ sources }) => sources)) {
    if (source.incarnation < (oldest.get(source.member)?.incarnation ?? Infinity))
      oldest.set(source.member, source);
  }
  const purgeFloor = Math.min(...all.map((each) => each.purgeFloor)) as Timestamp;
  return { purgeFloor, sources: [...oldest.values()] };
}
