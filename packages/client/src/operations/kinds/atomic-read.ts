import {
  type AtomicReadRequest,
  type AtomicReadResponse,
  ConsistencyLevel,
  costOfKeys,
  type HoldRequest,
  type HoldResponse,
  type OperationResult,
  type PackedEntry,
  packKeys,
  unpackEntries,
} from '@kv/proto';

import { holdEndTimeoutMs } from '../../limits/retries.js';
import type { Contact } from '../../nodes/health/member.js';
import { Operation } from '../lifecycle/base-operation.js';
import type { Bounds } from '../lifecycle/operation-traits.js';
import { reads } from '../ordering/ordered.js';
import { answered, noAnswer } from './entry.js';

export interface WantedKey {
  readonly key: Buffer;
  readonly omitsValue: boolean | PackedEntry['version'];
}

/** Lets a node read 1 to `atomicReadKeysMax` keys at one instant (protocol rule *Atomic reads*). It goes to an owner of the first key. */
export class AtomicRead extends Operation<PackedEntry[], AtomicReadResponse> {
  readonly name = 'getAtomic';
  readonly kind = 'read';
  readonly atomicRead: AtomicReadRequest;
  readonly #keys: readonly WantedKey[];

  constructor(keys: readonly WantedKey[], bounds: Bounds) {
    const packed = packKeys(keys);
    super(keys[0]!.key, packed.length, bounds);
    this.#keys = keys;
    this.atomicRead = { keys: packed };
  }

  override get consistency(): ConsistencyLevel {
    return ConsistencyLevel.LINEARIZABLE;
  }

  override get mayTakeLong(): boolean {
    return true;
  }

  override costWith(bytes: number): number {
    return costOfKeys(this.#keys.length, bytes);
  }

  protected override enterKeyQueues(): void {
    if (this.bounds.passesWrites === true) return;
    for (const { key } of this.#keys) this.ports.keyOrder.enter(this, key, reads);
  }

  protected prepare(): number {
    return 0;
  }

  protected take({ atomicRead }: OperationResult, nowMs: number): AtomicReadResponse {
    const response = answered(atomicRead);
    this.ports.timestamps.observe(this.contact!.member.clock, response.serverTime, nowMs, this.sentAtMs);
    return response;
  }

  protected decode({ entries: packed }: AtomicReadResponse): PackedEntry[] {
    this.answerBytes = packed.length;
    const entries = unpackEntries(packed);
    if (entries?.length !== this.#keys.length) throw noAnswer();
    return entries;
  }
}

export interface HoldChange {
  readonly id: Buffer;
  /** The request ends the hold if there are no keys. */
  readonly keys: readonly Buffer[];
  readonly forCommit: boolean;
  readonly goAheadKey?: Buffer;
}

/** Begins or ends a hold (protocol rule *Holds*). Its result is how long a hold lasts, if the node tells that. */
export class HoldCall extends Operation<number | undefined, HoldResponse> {
  readonly name = 'holdKeys';
  readonly kind = 'read';
  readonly hold: HoldRequest;
  readonly #keyCount: number;

  /** @param key The request goes to an owner of this key. */
  constructor(key: Buffer, { id, keys, forCommit, goAheadKey }: HoldChange, bounds: Bounds) {
    const packed = packKeys(keys.map((each) => ({ key: each, omitsValue: true })));
    super(key, packed.length, bounds);
    this.#keyCount = keys.length;
    this.hold = { keys: packed, operationId: id, forCommit, goAheadKey };
  }

  override get mayTakeLong(): boolean {
    return true;
  }

  override costWith(bytes: number): number {
    return costOfKeys(this.#keyCount, bytes);
  }

  protected prepare(): number {
    return 0;
  }

  protected take({ hold }: OperationResult): HoldResponse {
    return answered(hold);
  }

  protected decode({ lengthMs }: HoldResponse): number | undefined {
    return lengthMs;
  }
}

/** Lets the writes of a key go ahead that wait at one node (protocol rule *Going ahead*). For a node of 0.17 it ends an unknown hold. */
export class GoAhead extends HoldCall {
  readonly #node: Contact;

  constructor(node: Contact, goAheadKey: Buffer, id: Buffer) {
    const bounds = { timeoutMs: holdEndTimeoutMs, signal: undefined, isUrgent: true };
    // The operation has no key of its own, so diagnostics do not report it as a call.
    super(Buffer.alloc(0), { id, keys: [], forCommit: false, goAheadKey }, bounds);
    this.#node = node;
  }

  override get firstContact(): Contact {
    return this.#node;
  }

  override get isRetried(): boolean {
    return false;
  }
}
