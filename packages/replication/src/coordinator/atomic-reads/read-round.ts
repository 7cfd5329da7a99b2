/**
 * One round of an atomic read: a strong read of each key, with few messages. Each replica set is asked about all its keys at once. Only
 * the keys on which its owners do not plainly agree get a look of their own.
 */
import { atomicReadBytesMax } from '@kv/arguments';
import type { Version } from '@kv/hlc';
import {
  headMatches,
  readRecordHead,
  type RecordHead,
  recordHeadBytes,
  type RecordView,
  valueBytesOf,
} from '@kv/storage';

import { recordsReturnedMax } from '../../limits.js';
import { isAbove } from '../../messages/newest-record.js';
import type { Batcher } from '../batching/batcher.js';
import type { ReplicaSet } from '../batching/replica-set.js';
import type { Context } from '../context.js';
import { paced } from '../transactions/status.js';
import { lookAt } from './look.js';
import { askQuorum, type QuorumColumns } from './quorum-columns.js';
import { absence, type KeyToRead, type Sighting } from './sighting.js';

export interface RoundQuestion {
  readonly keys: readonly KeyToRead[];
  /** What the previous round has seen. Records that are still the same need not travel again. */
  readonly before: readonly Sighting[] | undefined;
  readonly deadlineAtMs: number;
}

export class ReadRound {
  readonly sightings: Sighting[];
  readonly #current: () => Batcher;
  readonly #context: Context;
  readonly #question: RoundQuestion;
  #replicaSets = 0;
  #keptBytes = 0;
  /** The number of owners that have agreed on all keys in a single message each, if this member is one of them. */
  #agreeingOwners: number | undefined = undefined;

  /** @param current returns the batcher of the newest view */
  constructor(current: () => Batcher, question: RoundQuestion) {
    this.#current = current;
    this.#context = current().context;
    this.#question = question;
    this.sightings = new Array<Sighting>(question.keys.length);
  }

  /** Asks the replica sets, and returns the indexes of the keys that need a look. */
  async askOwners(): Promise<number[]> {
    const batcher = this.#current();
    const bySet = Map.groupBy(this.#question.keys.keys(), (index) =>
      batcher.replicaSetOf(this.#keyAt(index)),
    );
    this.#replicaSets = bySet.size;
    return (await Promise.all([...bySet].map(([set, indexes]) => this.#readSet(set, indexes)))).flat();
  }

  /** Fills the rest of `sightings`, and returns whether they certainly held at one instant. Rejects as a get does. */
  async finish(open: readonly number[]): Promise<boolean> {
    if (open.length > 0) await paced(open, (index) => this.#look(index));
    return (
      this.sightings.length === 1 || (open.length === 0 && this.#replicaSets === 1 && this.#wasInstant())
    );
  }

  /** Returns the keys that are still open. Records of other members are fetched only where their heads are not enough. */
  async #readSet(replicaSet: ReplicaSet, indexes: number[]): Promise<number[]> {
    if (replicaSet.hasSelf) return this.#read(replicaSet, indexes, { wantValues: true });
    const { keys, before } = this.#question;
    const { heads = [], whole = [] } = Object.groupBy(indexes, (index) =>
      keys[index]!.omitsValue !== false || before !== undefined ? 'heads' : 'whole',
    );
    const fetch = async (wanted: readonly number[]): Promise<number[]> => {
      const reads = [];
      for (let first = 0; first < wanted.length; first += recordsReturnedMax)
        reads.push(
          this.#read(replicaSet, wanted.slice(first, first + recordsReturnedMax), { wantValues: true }),
        );
      return (await Promise.all(reads)).flat();
    };
    const compared =
      heads.length === 0 ? [] : this.#read(replicaSet, heads, { wantValues: false }).then(fetch);
    return (await Promise.all([fetch(whole), compared])).flat();
  }

  async #read(
    replicaSet: ReplicaSet,
    indexes: number[],
    { wantValues }: { readonly wantValues: boolean },
  ): Promise<number[]> {
    const keys = indexes.map((index) => this.#keyAt(index));
    const { deadlineAtMs } = this.#question;
    const columns = await askQuorum(this.#context, { replicaSet, keys, wantValues, deadlineAtMs });
    if (columns === undefined) return indexes;
    if (replicaSet.hasSelf && replicaSet.joint === undefined) this.#agreeingOwners = columns.owners;
    return indexes.filter((index, place) => {
      const agreed = columns.agreedAt(place);
      if (agreed === undefined) return true;
      const record = columns.recordAt(place);
      let sighting: Sighting | undefined;
      if (record !== undefined) sighting = this.#ofRecord(index, record, columns, replicaSet);
      else sighting = 'stamp' in agreed ? this.#ofHead(index, agreed, columns) : agreed;
      if (sighting !== undefined) this.sightings[index] = sighting;
      return sighting === undefined;
    });
  }

  #ofRecord(index: number, record: RecordView, columns: QuorumColumns, { hasSelf }: ReplicaSet): Sighting {
    const { version, expiresAtMs, value } = record;
    const isGone = columns.isGone(record);
    const isKept = !isGone && this.#wantsValue(index, version) && this.#hasRoomFor(value);
    // A record of another member would keep its whole message in memory.
    const known = isKept || hasSelf ? record : readRecordHead(record.bytes.slice(0, recordHeadBytes));
    if (isGone) return absence(version, known);
    return {
      value: isKept ? value : undefined,
      valueBytes: value.length,
      version,
      expiresAtMs,
      record: known,
    };
  }

  /** Returns undefined if the whole record is needed, for its value or for the version of a renewed record. */
  #ofHead(index: number, head: RecordHead, columns: QuorumColumns): Sighting | undefined {
    const before = this.#question.before?.[index];
    if (before?.record !== undefined && headMatches(before.record, head.bytes, 0)) {
      if (columns.isGone(head)) return absence(before.version, head);
      if (before.valueBytes === undefined) return undefined;
      return before.value === undefined || this.#hasRoomFor(before.value)
        ? before
        : { ...before, value: undefined };
    }
    if (head.isRenewed) return undefined;
    const { stamp: version, expiresAtMs } = head;
    if (columns.isGone(head)) return absence(version, head);
    if (this.#wantsValue(index, version)) return undefined;
    return { value: undefined, valueBytes: valueBytesOf(head), version, expiresAtMs, record: head };
  }

  /** Rule *Single round*: this member and at most one other owner held all these records when that owner read them. */
  #wasInstant(): boolean {
    const context = this.#context;
    const { peek, peekPromise, purgeFloor } = context;
    if (this.#agreeingOwners === 1) return true;
    if (this.#agreeingOwners !== 2 || context !== this.#current().context) return false;
    if (peek === undefined || peekPromise === undefined) return false;
    const floor = purgeFloor?.() ?? 0;
    const isUnchanged = ({ record, version }: Sighting, index: number): boolean => {
      const key = this.#keyAt(index);
      const copy = peek(key);
      const promise = peekPromise(key);
      if (promise !== undefined && isAbove(promise, copy)) return false;
      // A key without a record may have been put, deleted and purged if the floor has moved.
      if (record === undefined) return copy === undefined && version.timestamp === floor;
      return copy !== undefined && headMatches(record, copy.bytes, 0);
    };
    try {
      return this.sightings.every(isUnchanged);
    } catch {
      return false; // The copy is damaged, and the next round hears that from the replica.
    }
  }

  async #look(index: number): Promise<void> {
    const found = await lookAt(this.#current, this.#question.keys[index]!, this.#question.deadlineAtMs);
    const { value, version } = found;
    const isKept = value === undefined || (this.#wantsValue(index, version) && this.#hasRoomFor(value));
    this.sightings[index] = isKept ? found : { ...found, value: undefined };
  }

  #wantsValue(index: number, { timestamp, node }: Version): boolean {
    const { omitsValue } = this.#question.keys[index]!;
    if (typeof omitsValue === 'boolean') return !omitsValue;
    return omitsValue.timestamp !== timestamp || omitsValue.node !== node;
  }

  #hasRoomFor({ length }: Uint8Array): boolean {
    if (this.#keptBytes + length > atomicReadBytesMax) return false;
    this.#keptBytes += length;
    return true;
  }

  #keyAt(index: number): Uint8Array {
    return this.#question.keys[index]!.key;
  }
}
