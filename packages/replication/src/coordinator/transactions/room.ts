/**
 * Finds out where a commit frees more than it stores, so that it may pass a full member or quota there (rule *Making room*).
 *
 * The sizes leave out the few bytes by which records differ, such as an expiry. Each commit that passes still lowers their sum, so no
 * series of commits can raise the memory without bound. The status is left out too. Its tombstone has a kilobyte until it is purged, so
 * no small job could ever pay for it.
 */
import { hasCode } from '@kv/errors';

import type { Room } from '../../quorum/update.js';
import { type Context, partitionOfKey } from '../context.js';
import type { CommitKey } from './commit-request.js';

/** The written keys of a commit, with the length of each value that it replaces. */
export interface MeasuredCommit {
  readonly written: readonly CommitKey[];
  readonly oldLengths: ReadonlyMap<Uint8Array, number>;
}

/** A record takes about this much beside its key and value, for its header and its share of the index. */
const recordOverheadBytes = 48;

/** By how much a commit changes the memory of each member and of each quota. */
export class Growth {
  readonly #context: Context;
  readonly #ofMembers = new Map<number, number>();
  readonly #ofQuotas = new Map<string, number>();

  constructor(context: Context, { written, oldLengths }: MeasuredCommit) {
    this.#context = context;
    for (const each of written) {
      const { key } = each;
      const oldLength = oldLengths.get(key);
      const newLength = newLengthOf(each, oldLength);
      const oldBytes = bytesOf(key, oldLength);
      // A delete leaves a tombstone, which takes memory but counts against no quota.
      for (const member of this.#ownersOf(key))
        add(this.#ofMembers, member, bytesOf(key, newLength ?? 0) - oldBytes);
      const prefix = context.quotas?.prefixOf(key);
      if (prefix !== undefined) add(this.#ofQuotas, prefix, bytesOf(key, newLength) - oldBytes);
    }
  }

  /** Returns the room that the commit makes for this key, or undefined if it makes none. */
  roomFor(key: Uint8Array): Room | undefined {
    const prefix = this.#context.quotas?.prefixOf(key);
    const isInQuota = prefix !== undefined && this.#ofQuotas.get(prefix)! < 0;
    const members = this.#ownersOf(key).filter((member) => this.#ofMembers.get(member)! < 0);
    return isInQuota || members.length > 0 ? { isInQuota, members } : undefined;
  }

  /** Returns whether the commit makes at least this room for the key. */
  makes(key: Uint8Array, { isInQuota, members }: Room): boolean {
    const made = this.roomFor(key);
    if (made === undefined || (isInQuota && !made.isInQuota)) return false;
    return members.every((member) => made.members.includes(member));
  }

  #ownersOf(key: Uint8Array): readonly number[] {
    return this.#context.placement.owners(partitionOfKey(this.#context, key));
  }
}

export function lacksRoom(finding: unknown): boolean {
  return hasCode(finding, 'memory-full');
}

/** Returns whether the commit deletes or shortens a value. */
export function freesAny({ written, oldLengths }: MeasuredCommit): boolean {
  return written.some((each) => {
    const oldLength = oldLengths.get(each.key);
    return oldLength !== undefined && (newLengthOf(each, oldLength) ?? -1) < oldLength;
  });
}

/** An increment adds nothing to a counter that exists, as under the rule *Quotas*. A counter has at most 20 bytes. */
function newLengthOf({ write }: CommitKey, oldLength: number | undefined): number | undefined {
  return write!.isIncrement === true ? (oldLength ?? write!.value!.length) : write!.value?.length;
}

function bytesOf(key: Uint8Array, valueLength: number | undefined): number {
  return valueLength === undefined ? 0 : recordOverheadBytes + key.length + valueLength;
}

function add<Name>(sums: Map<Name, number>, name: Name, bytes: number): void {
  sums.set(name, (sums.get(name) ?? 0) + bytes);
}
