import { hasCode } from '@kv/errors';
import type { Version } from '@kv/hlc';

import { type HeldSlot, marginMs } from '../lease.js';
import type { LaneContext } from './context.js';

/** A slot is not extended while this share of its lease is left. */
const freshShare = 3 / 4;

/** A group with a limit has that many slots, and each of its jobs runs in one. A worker keeps a slot from one job to the next. */
export class Slot implements HeldSlot {
  readonly index: number;
  /** An `unusable` slot was refused, or is being released. */
  state: 'busy' | 'idle' | 'unusable' = 'busy';
  endsAtMs = -Infinity;
  /** A full store refuses new slots, and must still drain. The running jobs of each lane then stand in for them. */
  mayStandIn = false;
  readonly #context: LaneContext;
  readonly #key: string;
  #version: Version | undefined;
  #writing: Promise<boolean> | undefined;

  constructor(context: LaneContext, key: string, index: number) {
    this.#context = context;
    this.#key = key;
    this.index = index;
  }

  async hold(): Promise<boolean> {
    const { tables, leaseMs } = this.#context;
    const leftMs = this.endsAtMs - tables.ports.clock.monotonicMs();
    if (this.#version !== undefined && leftMs > freshShare * leaseMs) return true;
    return (this.#writing ??= this.#write().finally(() => (this.#writing = undefined)));
  }

  async release(): Promise<void> {
    const { live, options } = this.#context.tables;
    this.state = 'unusable';
    await this.#writing?.catch(() => undefined);
    if (this.#version !== undefined)
      await live.delete(this.#key, { ifVersion: this.#version, ...options.claim });
  }

  async #write(): Promise<boolean> {
    const { tables, leaseMs } = this.#context;
    const sentMs = tables.ports.clock.monotonicMs();
    const isHeld = await this.#put().catch((error: unknown) => {
      if (hasCode(error, 'memory-full')) return this.mayStandIn;
      throw error;
    });
    this.endsAtMs = isHeld ? sentMs + leaseMs : -Infinity;
    return isHeld;
  }

  async #put(): Promise<boolean> {
    const { tables, roster, leaseMs } = this.#context;
    const options = { ttlMs: Math.ceil(leaseMs + marginMs), ...tables.options.claim };
    for (;;) {
      const condition =
        this.#version === undefined ? { ifAbsent: true as const } : { ifVersion: this.#version };
      const result = await tables.live.put(this.#key, roster.name, { ...condition, ...options });
      if (result.applied) {
        this.#version = result.version;
        return true;
      }
      // A conflict with this worker shows an earlier write whose outcome was unknown. A slot that has expired is free.
      const isOfOther = result.current !== undefined && result.current.value !== roster.name;
      this.#version = isOfOther ? undefined : result.current?.version;
      if (isOfOther) return false;
    }
  }
}
