/** Decides which of a connection's waiting commands form its next wave. */
import { commitKeysMax } from '@kv/client';

import type { Hint, Plan } from '../commands/step.js';
import { joinedKeysMax, pipelinedKeysMax, waveBytesMax, waveKeysMax } from '../limits.js';
import type { Store } from '../store/store.js';
import type { Slot } from './pipeline.js';

/** A command that waits for its wave. */
export interface Command {
  readonly plan: Plan;
  readonly slot: Slot;
  readonly store: Store;
  /** The key of a command that declares only one. */
  readonly key: Buffer | undefined;
  /** The command only reads, and each of its steps has one key. */
  readonly onlyReadsKeys: boolean;
  /** Counts the earlier commands of its connection that may publish. A write must wait for their messages. */
  readonly publishesBefore: number;
  /** The most commands that its wave may have. It falls when a wave fails. At 0, even the keys of one DEL go one by one. */
  waveSizeMax: number;
  /** True once it has been checked that the command's keys answer. */
  isProbed: boolean;
}

export interface NextWave {
  readonly kind: 'alone' | 'read' | 'commit';
  readonly size: number;
}

/** A hop is the way of one message. These counts estimate whether commands are quicker together than one after the other. */
const commitHops = 12;
const atomicReadHops = 4;
const hopsByKind: Readonly<Record<Hint['kind'], number>> = {
  reads: 2,
  overwrites: 4,
  adds: 6,
  creates: 6,
  changes: 8,
  deletes: 8,
};

const alone: NextWave = { kind: 'alone', size: 1 };

export function nextWave(
  waiting: readonly Command[],
  { mayWrite }: { readonly mayWrite: boolean },
): NextWave {
  const reads = countForRead(waiting);
  const all = mayWrite && reads < waiting.length ? countForCommit(waiting) : 0;
  if (all > Math.max(1, reads)) return { kind: 'commit', size: all };
  return reads > 1 ? { kind: 'read', size: reads } : waveOfOne(waiting[0]!);
}

/** MGET, EXISTS and DEL have a step for each key, so even one of them needs an atomic read or a commit. */
export function waveOfOne({ plan, slot, onlyReadsKeys, waveSizeMax }: Command): NextWave {
  if (plan.steps.length <= 1) return alone;
  if (onlyReadsKeys) return { kind: 'read', size: 1 };
  return waveSizeMax > 0 && slot.keys <= commitKeysMax ? { kind: 'commit', size: 1 } : alone;
}

/** Returns how many commands should share an atomic read, which is none if they are as quick without it. */
function countForRead(waiting: readonly Command[]): number {
  let count = 0;
  let keys = 0;
  let hops = 0;
  for (; mayJoin(waiting, count) && waiting[count]!.onlyReadsKeys; count += 1) {
    const { slot } = waiting[count]!;
    keys += slot.keys;
    if (keys > pipelinedKeysMax) break;
    if (!followsOnKey(waiting, count)) hops += hopsByKind.reads * slot.keys;
  }
  return hops > atomicReadHops ? count : 0;
}

/** Returns how many commands should share a commit, which is none if they are as quick without it. */
function countForCommit(waiting: readonly Command[]): number {
  const { store, publishesBefore } = waiting[0]!;
  const { pausedWrites } = store.waves;
  let count = 0;
  let keys = 0;
  let readKeys = 0;
  let bytes = 0;
  let hops = 0;
  let readHops = 0;
  for (; mayJoin(waiting, count) && waiting[count]!.publishesBefore === publishesBefore; count += 1) {
    const { plan, slot, key, onlyReadsKeys } = waiting[count]!;
    const follows = followsOnKey(waiting, count);
    keys += follows ? 0 : slot.keys;
    readKeys += follows || !onlyReadsKeys ? 0 : slot.keys;
    bytes += slot.bytes;
    // A commit reads and checks each key by itself, so many reads are cheaper in an atomic read.
    if (keys > waveKeysMax || readKeys > joinedKeysMax || bytes > waveBytesMax) break;
    if (pausedWrites.pauseOf(plan) !== undefined) break;
    if (follows) continue;
    if (onlyReadsKeys) {
      // A run of reads would share an atomic read, however long it is.
      if (readHops < atomicReadHops) hops += hopsByKind.reads;
      readHops += hopsByKind.reads;
    } else {
      hops += key === undefined ? commitHops : hopsByKind[plan.steps[0]!.hint.kind];
      readHops = 0;
    }
  }
  return hops > commitHops ? count : 0;
}

function mayJoin(waiting: readonly Command[], index: number): boolean {
  const command = waiting[index];
  if (command === undefined) return false;
  const first = waiting[0]!;
  // A command that has arrived during the check of the keys needs a check of its own.
  if (first.isProbed && !command.isProbed) return false;
  return index < first.waveSizeMax;
}

function followsOnKey(waiting: readonly Command[], index: number): boolean {
  const { key } = waiting[index]!;
  return key !== undefined && waiting[index - 1]?.key?.equals(key) === true;
}
