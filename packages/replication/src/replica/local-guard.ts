import { type ErrorCode, hasCode } from '@kv/errors';
import { plusMs, type Timestamp, zeroTimestamp } from '@kv/hlc';
import { type LogPosition, partitionOfHash } from '@kv/storage';

import { rememberedEveryMs } from '../limits.js';
import { ReplicaUnreachable } from '../messages/replica.js';
import type { Refusal, ReplyFacts } from '../messages/replies.js';
import type { LocalReplicaPorts } from './local-ports.js';

const rememberedEvery = plusMs(zeroTimestamp, rememberedEveryMs);

/** What a local copy asks itself before it takes something in or shows something, and what it says beside its answers. */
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
    return this.#ports.view.owns(partition) ? undefined : 'wrong-epoch';
  }

  /** Takes another process's time into the clock, or says why not (rules 1, 16). */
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
   * Checks the time of a new version. A client may have chosen it, so it moves the clock by little at most (rule 17).
   *
   * What the log holds must not lie far above the time that it names, or nobody can
   * write above it after all clocks were put back (rule 38): so the time goes to the disk with the version.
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
    // Whoever waits for the version learns of a disk that fails.
    this.persist(time).catch(() => undefined);
  }

  async persist(time: Timestamp): Promise<void> {
    const { engine, hlc } = this.#ports;
    await engine.persistCeiling(time);
    hlc.ceilingPersisted(time);
  }

  /** Nothing is suspect, and this directory is the newest of its member: there is no partition to ask about. */
  get isCertain(): boolean {
    return this.#ports.engine.suspectPartitions.size === 0 && this.#ports.view.isAdmitted?.() !== false;
  }

  /** Rule 14: this copy may have lost records of the partition, or may be an old one altogether (rule 15). */
  abstains(partition: number): boolean {
    const { engine, view } = this.#ports;
    return engine.suspectPartitions.has(partition) || view.isAdmitted?.() === false;
  }

  /** Waits until what stands at this position may be told to others (rule 7). Undefined: it may already. */
  shown(position: LogPosition): Promise<void> | undefined {
    const { engine } = this.#ports;
    return engine.isDurable(position) ? undefined : engine.durable(position);
  }

  refuse(code: ErrorCode): Refusal & ReplyFacts {
    return { kind: 'refused', code, ...this.facts() };
  }

  /** To be asked before records are looked at: what is shown must not pass for evidence of a later round (rule 9). */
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

  /** A clock that is out of its range altogether must not turn a refusal, or a stored write, into an exception. */
  #time(): Timestamp {
    const { hlc } = this.#ports;
    try {
      return hlc.current();
    } catch {
      return hlc.ceiling();
    }
  }
}

/** Work that nobody waits for is not started; nothing was handed over then. */
export function startable({ signal }: { readonly signal?: AbortSignal | undefined }): void {
  if (signal?.aborted === true) {
    throw new ReplicaUnreachable('given up before it began', { sent: false, cause: signal.reason });
  }
}
