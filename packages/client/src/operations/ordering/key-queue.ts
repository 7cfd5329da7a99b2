/** The calls of one client that wait for its writes of one key, and the choice of their next wave (protocol rule *Call order*). */
import type { KvError } from '@kv/errors';
import type { ConsistencyLevel } from '@kv/proto';

import {
  addingCommitsMax,
  keyQueueTimeShareMax,
  runsInKeyQueueMax,
  shortKeyQueueMax,
  waveMax,
} from '../../limits/load.js';
import type { KeyEntry } from './key-table.js';
import { addsInCommit, isOfCommit, type Ordered, reads, type TurnKind } from './ordered.js';

export type Operation = Ordered<Turn>;

/** An operation's place in the queue of one key. */
export class Turn {
  hasEnded = false;
  /** The write has ended, and has not certainly failed. */
  mayHaveEffect = false;
  /** The turn is that of an increment in a transaction which has read other keys. It waits like a read, but not for additions. */
  passesAdditions = false;

  constructor(
    readonly operation: Operation,
    readonly kind: TurnKind,
    readonly queue: KeyQueue,
    /** The same operation's turn on another key. */
    readonly next: Turn | undefined,
  ) {}

  /** Whether this commit only increments the key, and the nodes can merge it. Other commits would abort each other at the counter. */
  get isSharedAddition(): boolean {
    return this.kind === addsInCommit && this.operation.hasOneReplicaSet === true;
  }
}

/** Keeps the next wave of a queue back. */
export interface Hold {
  readonly onWaiting: (operation: Operation) => void;
  /** Is called when the current wave has ended. */
  readonly onDrained: () => void;
}

/** `blockage.ts` explains the members. */
export interface QueueBlockage {
  isEnding: boolean;
  spares(operation: Operation): boolean;
  resolve(): Turn[];
}

export class KeyQueue implements KeyEntry {
  hash = 0;
  sibling: this | undefined = undefined;
  /** The number of writes in the current wave that have not ended, and one more for a hold. */
  inFlight = 0;
  /** The number of waiting or running writes that a get waits for. */
  awaitedByGets = 0;
  /** Most keys never have a second call, so the set is made on demand. */
  waiting: Set<Turn> | undefined = undefined;
  /** The run that the write in flight stands for, which is its last. The others keep their places, in case that one fails. */
  run: readonly Operation[] | undefined = undefined;
  /** Why the queue does not advance. A call that runs out of time without an attempt of its own reports it. */
  failure: KvError | undefined = undefined;
  /** The writes that were sent last. A write that has not waited is listed only if it has joined others, or once it meets an obstacle. */
  wave: readonly Turn[] | undefined = undefined;
  /** The write that has begun the current wave without waiting. */
  opener: Turn | undefined = undefined;
  /** The calls that have waited here too long. No write of the queue waits for holds until they have ended, or as reads have begun. */
  overdue: Set<Turn> | undefined = undefined;
  blockage: QueueBlockage | undefined = undefined;
  hold: Hold | undefined = undefined;
  /** The current wave, if it has writes of several kinds. */
  mixedWave: readonly Turn[] | undefined = undefined;
  /** Whether the current wave consists of shared additions. */
  isAdding = false;

  constructor(
    readonly key: Buffer,
    /** The level of the current wave. */
    public level: ConsistencyLevel,
    /** The kind of the current wave's first write. */
    public kind: TurnKind,
  ) {}

  /** Whether the queue has a hold, but no calls. */
  get isOnlyHeld(): boolean {
    return this.hold !== undefined && this.inFlight === 1 && !this.waiting?.size && !this.mixedWave;
  }

  /** Whether a commit that only increments the key may join the wave in flight. It must not pass a waiting call, which could starve. */
  get isOpenToAdditions(): boolean {
    if (!this.isAdding || this.inFlight >= addingCommitsMax) return false;
    return !this.waiting?.size && this.blockage === undefined;
  }

  get isOverdue(): boolean {
    return this.overdue !== undefined && this.overdue.size > 0;
  }

  /** Lists a write of the wave in flight in `wave`, and returns that list. */
  listInWave(turn: Turn): readonly Turn[] {
    if (this.wave?.includes(turn) !== true)
      this.wave = [...(this.wave ?? []).filter(({ hasEnded }) => !hasEnded), turn];
    return this.wave;
  }

  /** Takes the calls that can start now out of the queue: the reads at its head, and the next wave. */
  takeNext(): Turn[] {
    const starting: Turn[] = [];
    const next: Turn[] = [];
    for (const turn of this.waiting!) {
      if (next.length === 0 && turn.kind === reads) starting.push(turn);
      else if (turn.passesAdditions && next[0]!.isSharedAddition) starting.push(turn);
      else if (mayShareWave(turn, next)) next.push(turn);
      else break;
    }
    if (next.length > 0) starting.push(...this.#beginWave(next));
    for (const turn of starting) this.waiting!.delete(turn);
    return starting;
  }

  /** Chooses a wave among these calls, of which the first is a write. Returns the writes to send. */
  #beginWave(waiting: readonly Turn[]): readonly Turn[] {
    const isShort = waiting.length <= shortKeyQueueMax && hasTimeForRuns(waiting);
    const turns = isShort ? waiting : waiting.filter(({ kind }) => kind !== reads);
    const runLength = lengthWhile(turns, ({ kind }) => kind === turns[0]!.kind);
    const mixedLength = hasTimeForRuns(turns) ? 0 : lengthOfMixedWave(turns);
    const isMixed = mixedLength > runLength;
    const wave = turns.slice(0, Math.max(runLength, mixedLength));
    const run = wave.map(({ operation }) => operation);
    const isMerged = !isMixed && run.length > 1 && run.at(-1)!.merge?.(run) === true;
    if (isMixed) for (const operation of run) operation.sendAsUpdate?.();
    this.opener = undefined;
    this.run = isMerged ? run : undefined;
    this.mixedWave = isMixed ? wave : undefined;
    this.inFlight = isMerged ? 1 : wave.length;
    this.level = run[0]!.consistency;
    this.kind = wave[0]!.kind;
    this.isAdding = wave[0]!.isSharedAddition;
    this.wave = isMerged ? wave.slice(-1) : wave;
    return this.wave;
  }
}

/**
 * A commit stands in several queues, so it passes no call. Otherwise two commits could wait for each other.
 * It shares a wave only with its neighbours in the queue, and only if they all are shared additions.
 */
function mayShareWave(turn: Turn, before: readonly Turn[]): boolean {
  const [first] = before;
  if (first === undefined) return true;
  if (first.isSharedAddition) return turn.isSharedAddition && before.length < addingCommitsMax;
  return before.length < waveMax && !isOfCommit(turn.kind) && !isOfCommit(first.kind);
}

/** Returns whether the runs can be sent one after the other, at the recent latencies. */
function hasTimeForRuns(turns: readonly Turn[]): boolean {
  const firsts = turns.filter(({ kind }, index) => kind !== reads && kind !== turns[index - 1]?.kind);
  const latencies = firsts.map(({ operation: { latency } }) => (latency.isKnown ? latency.longMs : 0));
  const allowedMs = keyQueueTimeShareMax * turns[0]!.operation.bounds.timeoutMs;
  return firsts.length <= runsInKeyQueueMax && firsts.length * Math.max(...latencies) <= allowedMs;
}

/** The last put or delete decides what the key holds in the end. It stays behind, so that no earlier write can arrive after it. */
function lengthOfMixedWave(turns: readonly Turn[]): number {
  const length = lengthWhile(turns, ({ operation }) => operation.canBeUpdate);
  const last = turns.slice(0, length).findLastIndex(({ operation }) => operation.sendAsUpdate !== undefined);
  return last < 0 ? length : last;
}

function lengthWhile(turns: readonly Turn[], holds: (turn: Turn) => boolean): number {
  const end = turns.findIndex((turn) => !holds(turn));
  return end < 0 ? turns.length : end;
}
