import { HidingWrites } from './hiding-writes.js';
import type { Operation, ReadOperation, WriteOperation } from './history.js';
import type { Version } from './basic-types.js';
import { isTried } from './updates/plain-operations.js';
import { compareVersions } from './version-order.js';
import { VersionIndex } from './version-index.js';

/** These globals are read once, because each access is slow in some test runners. */
const TextMap = Map<string, number>;
const Integers = Int32Array;

/** The operations on one key, sorted and indexed once for all checkers. */
export class KeyHistory {
  readonly key: string;
  /** All operations in the order in which they began. `writes` and `reads` have the same order. */
  readonly began: readonly Operation[];
  /** The operations that ended, in the order in which they ended. */
  readonly ended: readonly Operation[];
  readonly writes: readonly WriteOperation[];
  /** The reads that were answered. */
  readonly reads: readonly ReadOperation[];
  /** Holds, for each read, the index of the write that has its version, or -1 if there is none. */
  readonly versionsRead: Int32Array;
  /** Holds, for each read, the index of the write that has its value, or -1 if there is none. */
  readonly valuesRead: Int32Array;
  /** Pairs of writes that share a version, which the rule *Clocks* forbids. */
  readonly clashes: (readonly [WriteOperation, WriteOperation])[] = [];
  readonly #byVersion: VersionIndex;
  readonly #byValue = new TextMap();
  /** The values of tries are not unique: a touch keeps its value, and sums repeat. */
  #triesByValue: Map<string, WriteOperation[]> | undefined;
  #hiding: HidingWrites | undefined;

  constructor(key: string, operations: Operation[]) {
    this.key = key;
    this.began = operations.toSorted((a, b) => a.beganMs - b.beganMs);
    const writes: WriteOperation[] = [];
    const reads: ReadOperation[] = [];
    let stamps = 0;
    for (const operation of this.began) {
      if (isWrite(operation)) {
        writes.push(operation);
        stamps += operation.stamps.length;
      } else if (operation.answer !== undefined) reads.push(operation);
    }
    this.writes = writes;
    this.reads = reads;
    this.ended = this.began
      .filter(({ endedMs }) => endedMs !== Infinity)
      .sort((a, b) => a.endedMs - b.endedMs);
    this.#byVersion = new VersionIndex(stamps);
    for (let index = 0; index < this.writes.length; index += 1) this.#index(this.writes[index]!, index);
    this.versionsRead = new Integers(this.reads.length).fill(-1);
    this.valuesRead = new Integers(this.reads.length).fill(-1);
    for (let index = 0; index < this.reads.length; index += 1) this.#resolve(this.reads[index]!, index);
  }

  /** Returns the write that has this stamp, even if the stamp is disowned. */
  writerOf(version: Version): WriteOperation | undefined {
    return this.writes[this.#byVersion.get(version)];
  }

  /** Returns the writes of this value: at most one plain put, and any number of tries. */
  writersOfValue(value: string): readonly WriteOperation[] {
    const put = this.writes[this.#byValue.get(value) ?? -1];
    const tries = this.#triesByValue?.get(value) ?? [];
    return put === undefined ? tries : [put, ...tries];
  }

  /**
   * Returns whether a delete or an expiring put that began before `beforeMs` may have a version
   * of `atLeast` or above.
   */
  mayBeHidden(atLeast: Version, beforeMs: number): boolean {
    this.#hiding ??= new HidingWrites(this.writes.filter(hides));
    const newest = this.#hiding.newestBefore(beforeMs);
    return newest !== undefined && compareVersions(newest, atLeast) >= 0;
  }

  #index(write: WriteOperation, index: number): void {
    for (const { version } of write.stamps) {
      const owner = this.#byVersion.add(version, index);
      if (owner !== index) this.clashes.push([this.writes[owner]!, write]);
    }
    if (write.value === undefined) return;
    if (isTried(write)) {
      this.#triesByValue ??= new Map();
      this.#triesByValue.set(write.value, [...(this.#triesByValue.get(write.value) ?? []), write]);
      return;
    }
    if (this.#byValue.has(write.value)) throw new Error(`history: ${write.value} is written twice`);
    this.#byValue.set(write.value, index);
  }

  #resolve({ answer }: ReadOperation, index: number): void {
    if (answer?.kind !== 'value' && answer?.kind !== 'hidden') return;
    const write = this.#byVersion.get(answer.version);
    this.versionsRead[index] = write;
    if (answer.kind === 'hidden') return;
    const isOfVersion = this.writes[write]?.value === answer.value;
    this.valuesRead[index] = isOfVersion ? write : (this.#byValue.get(answer.value) ?? -1);
  }
}

/** Returns whether a read after this write may find nothing. */
export function hides({ kind, expires }: WriteOperation): boolean {
  return kind === 'delete' || expires;
}

export function isWrite(operation: Operation): operation is WriteOperation {
  return operation.kind !== 'get';
}

/** Returns whether the level is above ONE. The guarantees hold among such operations (rule *Consistency levels*). */
export function isStrong({ level }: Pick<Operation, 'level'>): boolean {
  return level !== 'one';
}
