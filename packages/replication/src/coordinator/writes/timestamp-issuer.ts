import { hasCode } from '@kv/errors';
import type { HybridLogicalClock, Timestamp } from '@kv/hlc';

import { type Decisions, soundDecisions } from '../../quorum/decisions.js';
import type { TimestampRefusal } from '../../quorum/failure.js';
import type { Counters } from '../../replica/counters.js';

/**
 * Issues the timestamps of this process's writes. The durable ceiling covers each of them, so they may leave the process.
 */
export interface TimestampIssuer {
  /**
   * Issues a timestamp, or says in the result why it cannot. It returns a promise only if the durable ceiling has to be
   * raised first.
   */
  issue(bounds?: TimestampBounds): TimestampResult | Promise<TimestampResult>;
}

export interface TimestampBounds {
  /**
   * The timestamp must be above this one,
   * which is the client's lower bound (rule *Bounds*) or the largest version met (rule *Second round*).
   */
  readonly above?: Timestamp | undefined;
  /** The timestamp must not be above this one (rule *Bounds*). */
  readonly notAfter?: Timestamp | undefined;
}

export type TimestampResult =
  | { readonly kind: 'issued'; readonly timestamp: Timestamp }
  | { readonly kind: 'refused'; readonly reason: TimestampRefusal };

export interface TimestampIssuerPorts {
  readonly hlc: HybridLogicalClock;
  /** Judges this process's own wall clock. */
  readonly fence: { verdict(): 'ok' | 'jumped' | 'disagrees'; lacksVotes?(): boolean };
  /** Makes the ceiling durable. In a node this is the storage engine. */
  readonly ceilings: { persistCeiling(ceiling: Timestamp): Promise<void> };
  /**
   * Returns whether the peers know this directory's node number, so that no other directory can ever write under it. By
   * default they do.
   */
  readonly isAdmitted?: (() => boolean) | undefined;
  /** The default is `soundDecisions`. */
  readonly decisions?: Decisions | undefined;
}

/** Counts a timestamp that the drift bound or the clock fence refused (rules *Excess drift* and *Clocks*). */
export function countRefusal(counters: Counters, result: TimestampResult): void {
  if (result.kind === 'refused' && clockRefusals.has(result.reason)) counters.driftRefusals += 1;
}

const clockRefusals: ReadonlySet<TimestampRefusal> = new Set(['drift', 'fenced', 'unvouched']);

/**
 * Keeps a durable ceiling ahead of the timestamps (rule *Clocks*), so that almost all are issued without waiting. The next
 * ceiling is written when they come within half a step of the last one. There is no timer, so an idle process writes
 * nothing, and its first timestamp after a pause waits for one sync.
 */
export function createTimestampIssuer(ports: TimestampIssuerPorts): TimestampIssuer {
  return new CeilingIssuer(ports);
}

class CeilingIssuer implements TimestampIssuer {
  readonly #ports: TimestampIssuerPorts;
  readonly #decisions: Decisions;
  /** The write of a ceiling that is in flight. It resolves to the reason if it fails, and never rejects. */
  #raising: Promise<TimestampRefusal | undefined> | undefined;

  constructor(ports: TimestampIssuerPorts) {
    this.#ports = ports;
    this.#decisions = ports.decisions ?? soundDecisions;
  }

  issue({ above, notAfter }: TimestampBounds = {}): TimestampResult | Promise<TimestampResult> {
    const timestamp = this.#next(above);
    if (typeof timestamp === 'string') return { kind: 'refused', reason: timestamp };
    if (notAfter !== undefined && timestamp > notAfter) return { kind: 'refused', reason: 'upper-bound' };
    return timestamp > this.#ports.hlc.ceiling() ? this.#whenCovered(timestamp) : this.#issued(timestamp);
  }

  async #whenCovered(timestamp: Timestamp): Promise<TimestampResult> {
    while (timestamp > this.#ports.hlc.ceiling()) {
      const reason = await this.#raise();
      if (reason !== undefined) return { kind: 'refused', reason };
    }
    return this.#issued(timestamp);
  }

  #issued(timestamp: Timestamp): TimestampResult {
    if (this.#raising === undefined && this.#ports.hlc.ceilingDue() !== undefined) void this.#raise();
    return { kind: 'issued', timestamp };
  }

  #next(above: Timestamp | undefined): Timestamp | TimestampRefusal {
    const { hlc, fence, isAdmitted } = this.#ports;
    const { usesOwnTimestamp } = this.#decisions;
    try {
      const fenced = fence.verdict() !== 'ok';
      if (!usesOwnTimestamp({ fenced, admitted: true }))
        return fence.lacksVotes?.() === true ? 'unvouched' : 'fenced';
      if (isAdmitted?.() === false) return 'unconfirmed';
      if (hlc.readyInMs() > 0) return 'not-ready';
      const timestamp = above === undefined ? hlc.now() : hlc.nowAbove(above);
      // A coordinator checks its own timestamp like a peer's (rule *Clocks*), because every replica would refuse one that is too
      // far ahead.
      return usesOwnTimestamp({ fenced, admitted: hlc.admits(timestamp) }) ? timestamp : 'drift';
    } catch (error) {
      if (hasCode(error, 'clock-drift')) return 'drift';
      throw error;
    }
  }

  #raise(): Promise<TimestampRefusal | undefined> {
    this.#raising ??= this.#persist().finally(() => {
      this.#raising = undefined;
    });
    return this.#raising;
  }

  async #persist(): Promise<TimestampRefusal | undefined> {
    const { hlc, ceilings } = this.#ports;
    const ceiling = hlc.ceilingDue();
    // Another write has raised the ceiling meanwhile. The waiting timestamp checks it again.
    if (ceiling === undefined) return undefined;
    try {
      await ceilings.persistCeiling(hlc.ceilingFor(ceiling));
      hlc.ceilingPersisted(ceiling);
      return undefined;
    } catch (error) {
      // The engine reports its own failures. Here a failure only means that no timestamp may be issued.
      return hasCode(error, 'disk-full') ? 'disk-full' : 'storage';
    }
  }
}
