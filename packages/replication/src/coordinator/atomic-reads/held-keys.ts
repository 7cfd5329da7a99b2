/**
 * The holds that are in force at this member, whoever has begun them (rule *Holds*). A client's write of a held key waits before it begins.
 * All that has begun goes on, so a hold waits for nothing and cannot deadlock. Keys are known by their hashes.
 */
import type { DelayTimers } from '@kv/arguments';
import { nameOf } from '@kv/watch';
import { hashKey } from '@kv/storage';

import type { Clock, HoldNotice } from '../../ports.js';
import { holdsMax } from './limits.js';

export interface ArrivingWrite {
  readonly keys: readonly { readonly key: Uint8Array }[];
  /** The operation id, if the write is a commit. */
  readonly commitId: Uint8Array | undefined;
}

export interface HeldKeysPorts {
  readonly clock: Clock;
  readonly timers: DelayTimers;
  /** Is called when the first hold begins, and when the last one has ended. */
  readonly onChange: (isHolding: boolean) => void;
  readonly onEnd: (name: string) => void;
}

interface Hold {
  readonly keyHashes: ReadonlySet<number>;
  /** The client for whose commit the keys are held. */
  readonly committer: string | undefined;
  readonly waiting: (() => void)[];
  cancelTimer: () => void;
}

/** An operation id begins with this many bytes that name its client. */
const clientBytes = 8;

export class HeldKeys {
  readonly #ports: HeldKeysPorts;
  readonly #holds = new Map<string, Hold>();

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
    this.#holds.set(name, { keyHashes: new Set(keyHashes), committer, waiting: [], cancelTimer });
    if (this.#holds.size === 1) this.#ports.onChange(true);
  }

  /**
   * Returns whether the write has to wait, and then calls `goOn` later. It waits only for the holds that it meets now, or overlapping
   * holds could starve it. A holder's commit passes all holds that are for commits, or two holders would wait for each other.
   */
  delay({ keys, commitId }: ArrivingWrite, goOn: (waitedMs: number) => void): boolean {
    const hashes = keys.map(({ key }) => hashKey(key) >>> 0);
    let met = [...this.#holds.values()].filter(({ keyHashes }) => hashes.some((hash) => keyHashes.has(hash)));
    const client = commitId && clientOf(commitId);
    if (client !== undefined && met.some(({ committer }) => committer === client))
      met = met.filter(({ committer }) => committer === undefined);
    const { clock } = this.#ports;
    const cameAtMs = clock.monotonicMs();
    let left = met.length;
    const onEnd = (): void => {
      left -= 1;
      if (left === 0) goOn(clock.monotonicMs() - cameAtMs);
    };
    for (const { waiting } of met) waiting.push(onEnd);
    return met.length > 0;
  }

  endAll(): void {
    for (const name of this.#holds.keys()) this.#end(name);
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

function clientOf(id: Uint8Array): string {
  return nameOf(id.subarray(0, clientBytes));
}
