import { type HybridLogicalClock, zeroTimestamp } from '@kv/hlc';
import type { StorageEngine } from '@kv/storage';

import { partitionsComparedAtOnce } from '../limits.js';
import type { Decisions } from '../quorum/decisions.js';
import type { Clock, Placement, Random, Timers } from '../ports.js';
import type { ReplicaObserver } from '../replica/local-ports.js';
import type { ReplicaChannel } from '../messages/channel.js';
import type { Incarnation } from '../messages/replies.js';
import type { Evidence, Knowledge } from '../quorum/evidence.js';
import type { Pacer } from './pacer.js';

/** What rebuilding and anti-entropy share in one view: this copy, the ways to the others, and a bound on what they take. */
export interface Background {
  readonly engine: StorageEngine;
  readonly hlc: HybridLogicalClock;
  readonly placement: Placement;
  readonly membership: {
    /** Whether this member counts (rule 15). */
    isAdmitted(): boolean;
    /** Whether all members know what this release added (rule 36). */
    areRulesShared(): boolean;
    incarnations(): readonly Incarnation[];
  };
  /** It copies all partitions, and owns none. */
  readonly isStandby: boolean;
  /** N; while it changes, the old one. */
  readonly replicationFactor: number;
  /** The way to another member; undefined = there is none now. */
  replica(member: number): ReplicaChannel | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly pacer: Pacer;
  /** For each question to another member, in milliseconds. */
  readonly timeoutMs: number;
  readonly decisions: Decisions;
  readonly observer?: ReplicaObserver | undefined;
  readonly logger: {
    info(fields: object, message: string): void;
    warn(fields: object, message: string): void;
  };
}

/**
 * The reader's time of whoever copies records: what has expired is copied like the rest, so there is none. With the member's
 * own, one whose clock was set wrong once, and whose time stays ahead for that long, would be refused by all others; it
 * could neither be rebuilt nor made equal to them.
 */
export const anyTime = zeroTimestamp;

export function knowledgeOf({ engine, membership }: Background): Knowledge {
  return { purgeFloor: engine.purging.floor, incarnations: membership.incarnations() };
}

/** Of records that are looked at in this turn. */
export function ownEvidence({ engine, placement }: Background): Evidence {
  const sources = [{ member: placement.self, incarnation: engine.incarnation }];
  return { purgeFloor: engine.purging.durableFloor, sources };
}

/** Those who have the partition's records: while its owners change, the old ones. */
export function holdersOf({ placement }: Background, partition: number): readonly number[] {
  return placement.joint?.(partition)?.old ?? placement.owners(partition);
}

export function otherHolders(background: Background, partition: number): readonly number[] {
  return holdersOf(background, partition).filter((member) => member !== background.placement.self);
}

/** This member neither owns the partition nor copies it as a standby. */
export function isForeign({ placement, isStandby }: Background, partition: number): boolean {
  return !isStandby && !placement.owners(partition).includes(placement.self);
}

export function partitionsWhere(
  { engine }: Pick<Background, 'engine'>,
  isSo: (partition: number) => boolean,
): number[] {
  return Array.from({ length: engine.partitions }, (_, partition) => partition).filter(isSo);
}

export function groupsOf(partitions: readonly number[], size = partitionsComparedAtOnce): number[][] {
  const length = Math.ceil(partitions.length / size);
  return Array.from({ length }, (_, index) => partitions.slice(index * size, (index + 1) * size));
}

export function sameWords(a: Uint32Array, b: Uint32Array): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) if (a[index] !== b[index]) return false;
  return true;
}
