/**
 * The holds that are in force at this member, whoever has begun them (rule *Holds*). A client's write of a held key waits before it begins.
 * All that has begun goes on, so a hold waits for nothing and cannot deadlock. Keys are known by their hashes.
 */
import { type DelayTimers, heldTimeShareMax } from '@kv/arguments';
import { nameOf } from '@kv/watch';
import { hashKey } from '@kv/storage';

import { updateRoundTrips } from '../../limits.js';
import type { Clock, HoldNotice } from '../../ports.js';
import { commitRoundTrips, holdsMax, plainWriteRoundTrips } from './limits.js';

export interface ArrivingWrite {
  readonly keys: readonly { readonly key: Uint8Array }[];
  /** The operation id, if the write is a commit. */
  readonly commitId: Uint8Array | undefined;
  readonly isUpdate: boolean;
  readonly timeoutMs: number;
  /** The client may allow less than the timeout does, because it knows how long its call has waited already, and how far away it is. */
  readonly waitMsMax: number;
}

export interface HeldKeysPorts {
  readonly clock: Clock;
  readonly timers: DelayTimers;
  /** Returns the time to allow for one round trip between members. */
  readonly travelMs: () => number;
  /** Is called when the first hold begins, and when the last one has ended. */
  readonly onChange: (isHolding: boolean) => void;
  readonly onEnd: (name: string) => void;
}

interface Hold {
  readonly keyHashes: ReadonlySet<number>;
  /** The client for whose commit the keys are held. */
  readonly committer: string | undefined;
  readonly waiting: Set<() => void>;
  cancelTimer: () => void;
}

/** An operation id begins with this many bytes that name its client. */
const clientBytes = 8;

export class HeldKeys {
  readonly #ports: HeldKeysPorts;
  readonly #holds = new Map<string, Hold>();
  /** For each waiting write, in the order of arrival: the function that lets it go ahead, and the hashes of its keys. */
  readonly #waiting = new Map<() => void, readonly number[]>();

  constructor(ports: HeldKeysPorts) {
    this.#ports = ports;
  }

  get isEmpty(): boolean {
    return this.#holds.size === 0;
  }

  has(id: Uint8Array): boolean {
    return this.#holds.has(nameOf(id));
  }

  hear({ id, keyHashes, leaseMs, forCommit }: HoldNotice): void {
    const name = nameOf(id);
    if (leaseMs === 0) {
      this.#end(name);
      return;
    }
    const known = this.#holds.get(name);
    if (known === undefined && (keyHashes.length === 0 || this.#holds.size >= holdsMax)) return;
    known?.cancelTimer();
    const cancelTimer = this.#ports.timers.after(leaseMs, () => this.#end(name));
    if (known !== undefined) {
      known.cancelTimer = cancelTimer;
      return;
    }
    const committer = forCommit ? clientOf(id) : undefined;
    this.#holds.set(name, { keyHashes: new Set(keyHashes), committer, waiting: new Set(), cancelTimer });
    if (this.#holds.size === 1) this.#ports.onChange(true);
  }

  /**
   * Returns whether the write has to wait, and then calls `goOn` later. It waits only for the holds that it meets now, or overlapping
   * holds could starve it. No safety rests on a hold, so the write goes ahead while it still has the time to succeed.
   */
  delay(write: ArrivingWrite, goOn: (waitedMs: number) => void): boolean {
    const hashes = hashesOf(write.keys.map(({ key }) => key));
    const met = this.#holdsAgainst(hashes, write.commitId);
    if (met.length === 0) return false;
    const { clock, timers, travelMs } = this.#ports;
    const waitMs = waitMsOf(write, travelMs());
    if (waitMs <= 0) return false;
    const cameAtMs = clock.monotonicMs();
    const goAhead = (): void => {
      cancelTimer();
      this.#waiting.delete(goAhead);
      for (const { waiting } of met) waiting.delete(onEnd);
      goOn(clock.monotonicMs() - cameAtMs);
    };
    let left = met.length;
    const onEnd = (): void => {
      left -= 1;
      if (left === 0) goAhead();
    };
    const cancelTimer = timers.after(waitMs, goAhead);
    for (const { waiting } of met) waiting.add(onEnd);
    this.#waiting.set(goAhead, hashes);
    return true;
  }

  /** Ends the wait of the writes of this key. The holds stay in force for later writes. */
  letGoAhead(key: Uint8Array): void {
    const hash = hashKey(key) >>> 0;
    for (const [goAhead, hashes] of this.#waiting) if (hashes.includes(hash)) goAhead();
  }

  endAll(): void {
    for (const name of this.#holds.keys()) this.#end(name);
  }

  /** A holder's commit passes all holds that are for commits, or two holders would wait for each other. */
  #holdsAgainst(hashes: readonly number[], commitId: Uint8Array | undefined): Hold[] {
    const met = [...this.#holds.values()].filter(({ keyHashes }) =>
      hashes.some((hash) => keyHashes.has(hash)),
    );
    const client = commitId && clientOf(commitId);
    const isHolder = client !== undefined && met.some(({ committer }) => committer === client);
    return isHolder ? met.filter(({ committer }) => committer === undefined) : met;
  }

  #end(name: string): void {
    const hold = this.#holds.get(name);
    if (hold === undefined) return;
    this.#holds.delete(name);
    hold.cancelTimer();
    if (this.isEmpty) this.#ports.onChange(false);
    this.#ports.onEnd(name);
    for (const goOn of hold.waiting) goOn();
  }
}

export function hashesOf(keys: readonly Uint8Array[]): number[] {
  return keys.map((key) => hashKey(key) >>> 0);
}

function waitMsOf({ commitId, isUpdate, timeoutMs, waitMsMax }: ArrivingWrite, travelMs: number): number {
  const singleKeyTrips = isUpdate ? updateRoundTrips : plainWriteRoundTrips;
  const neededMs = travelMs * (commitId === undefined ? singleKeyTrips : commitRoundTrips);
  return Math.floor(Math.min(waitMsMax, heldTimeShareMax * timeoutMs, timeoutMs - neededMs));
}

function clientOf(id: Uint8Array): string {
  return nameOf(id.subarray(0, clientBytes));
}
