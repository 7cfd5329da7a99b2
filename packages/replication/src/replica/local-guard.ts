import { type ErrorCode, hasCode } from '@kv/errors';
import { plusMs, type Timestamp, zeroTimestamp } from '@kv/hlc';
import { type LogPosition, partitionOfHash, positionBefore } from '@kv/storage';

import { rememberedEveryMs, unsyncedBytesMax } from '../limits.js';
import { ReplicaUnreachable } from '../messages/replica.js';
import type { Refusal, ReplyFacts } from '../messages/replies.js';
import type { LocalReplicaPorts } from './local-ports.js';

const rememberedEvery = plusMs(zeroTimestamp, rememberedEveryMs);

/**
 * The checks that the local replica makes before it stores or shows a record, and the facts that it adds to its answers.
 */
export class LocalGuard {
  readonly #ports: LocalReplicaPorts;
  /** The latest time that is durable, or about to be. */
  #remembered: Timestamp = zeroTimestamp;

  constructor(ports: LocalReplicaPorts) {
    this.#ports = ports;
  }

  partitionOf(keyHash: number): number {
    return partitionOfHash(keyHash, this.#ports.engine.partitions);
  }

  outOfRange(partition: number): ErrorCode | undefined {
    const { partitions } = this.#ports.engine;
    const isInRange = Number.isInteger(partition) && partition >= 0 && partition < partitions;
    return isInRange ? undefined : 'invalid-argument';
  }

  refusalOf(partition: number): ErrorCode | undefined {
    const { view } = this.#ports;
    if (!view.owns(partition)) return 'wrong-epoch';
    return this.refusesAny && view.refused?.().has(partition) === true ? 'corrupt' : undefined;
  }

  /** Owners go on merging a partition that they refuse, so that each learns whether the others have lost it too (rule *Lost copies*). */
  refusalAsSource(partition: number): ErrorCode | undefined {
    const { view } = this.#ports;
    if (!view.owns(partition)) return 'wrong-epoch';
    // Until its first admission, a directory cannot tell whether it has replaced a lost one.
    if (view.wasAdmitted?.() === false) return 'unavailable';
    return view.damagedOnlyCopies?.().has(partition) === true ? 'corrupt' : undefined;
  }

  /** Whether this member refuses some partition until a recovery (rules *Suspects* and *Lost copies*). */
  get refusesAny(): boolean {
    return (this.#ports.view.refused?.().size ?? 0) > 0;
  }

  /** Returns `overloaded` while the disk is so far behind that this replica appends nothing more. Repair brings it the records later. */
  get backlogRefusal(): ErrorCode | undefined {
    const { engine } = this.#ports;
    return engine.isDurable(positionBefore(engine.appended, unsyncedBytesMax)) ? undefined : 'overloaded';
  }

  /**
   * Merges another process's time into the clock (rules *Acknowledgement* and *Expiry*).
   * Returns `clock-drift` if that time is too far ahead.
   */
  merge(time: Timestamp): ErrorCode | undefined {
    try {
      this.#ports.hlc.receive(time);
      return undefined;
    } catch (error) {
      if (hasCode(error, 'clock-drift')) return 'clock-drift';
      throw error;
    }
  }

  /**
   * Checks the time of a new version. A client may have chosen it, so it moves the clock by little at most (rule *Clocks*).
   *
   * The versions in the log must not lie far above the durable ceiling, or no write could get above them after all clocks
   * were put back (rule *Clock lead*). So the time goes to the disk with the version.
   */
  acceptTime(time: Timestamp): ErrorCode | undefined {
    try {
      this.#ports.hlc.witness(time);
    } catch (error) {
      if (hasCode(error, 'clock-drift')) return 'clock-drift';
      throw error;
    }
    if (time - this.#remembered > rememberedEvery) this.#remember(time);
    return undefined;
  }

  #remember(time: Timestamp): void {
    this.#remembered = this.#ports.hlc.ceiling();
    if (time - this.#remembered <= rememberedEvery) return;
    this.#remembered = time;
    // The error can be ignored here, because the write that waits for this version learns of a failing disk.
    this.persist(time).catch(() => undefined);
  }

  async persist(time: Timestamp): Promise<void> {
    const { engine, hlc } = this.#ports;
    await engine.persistCeiling(hlc.ceilingFor(time));
    hlc.ceilingPersisted(time);
  }

  /** Whether this member is admitted and has no suspect partition, so that `abstains` need not be asked. */
  get isCertain(): boolean {
    return this.#ports.engine.suspectPartitions.size === 0 && this.#ports.view.isAdmitted?.() !== false;
  }

  /**
   * Returns whether this replica may have lost records of the partition (rule *Suspects*),
   * or may be an outdated directory (rule *Incarnations*).
   */
  abstains(partition: number): boolean {
    const { engine, view } = this.#ports;
    return engine.suspectPartitions.has(partition) || view.isAdmitted?.() === false;
  }

  /**
   * Waits until the log is durable up to this position, so that its record may be shown (rule *Durable reads*). Returns undefined if it
   * already is.
   */
  shown(position: LogPosition): Promise<void> | undefined {
    const { engine } = this.#ports;
    return engine.isDurable(position) ? undefined : engine.durable(position);
  }

  refuse(code: ErrorCode): Refusal & ReplyFacts {
    return { kind: 'refused', code, ...this.facts() };
  }

  /** Read this before looking at records. Otherwise they could pass for evidence of a later purge round (rule *Evidence*). */
  get purgeFloor(): Timestamp {
    return this.#ports.engine.purging.durableFloor;
  }

  facts(purgeFloor = this.purgeFloor): ReplyFacts {
    const { view } = this.#ports;
    return {
      hlcTime: this.#time(),
      purgeFloor,
      epoch: view.epoch(),
      incarnations: view.incarnations(),
    };
  }

  /** A clock outside the range of timestamps must not turn a refusal, or a stored write, into an exception. */
  #time(): Timestamp {
    const { hlc } = this.#ports;
    try {
      return hlc.current();
    } catch {
      return hlc.ceiling();
    }
  }
}

/** Throws with `sent: false` if the caller no longer waits, so that the work is not started. */
export function startable({ signal }: { readonly signal?: AbortSignal | undefined }): void {
  if (signal?.aborted === true) {
    throw new ReplicaUnreachable('given up before it began', { sent: false, cause: signal.reason });
  }
}
