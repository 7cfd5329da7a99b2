/**
 * Makes room by deleting keys under the named prefixes that were not used lately (rule 60).
 *
 * The promise: no other key is evicted, and no older value comes back.
 *
 * The simple version lets each replica drop keys by itself. Repair would then copy them back, and a replica that missed a put
 * would be left with the only value. So an eviction is an ordinary delete at QUORUM. Each turn has these steps:
 *
 * 1. judge: the owners' reports say who evicts, under which prefixes, and how large the excess is (`verdict.ts`)
 * 2. move: the hand passes as large a share of its keys as the excess is of the memory (`hand.ts`)
 * 3. delete: the evictable keys among them that were not used since the previous lap are deleted
 *
 * The excess sets the speed of a hand, and not a number of bytes to free. So all hands circle equally fast, and a key stays equally
 * long in every partition. With quotas of bytes, the member that reacts first would empty its partitions.
 */
import type { StorageEngine } from '@kv/storage';

import type { Coordinator } from '../coordinator/coordinator.js';
import { evictionIdleMs, evictionIntervalMs, evictionRecordsMax, evictionRestMs } from '../limits.js';
import type { Placement, Random, Timers } from '../ports.js';
import { Hand, type Moved } from './hand.js';
import type { KeyUsage } from './key-usage.js';
import { type AnsweringOwner, type EvictionReport, judgeEviction, matcherOf } from './verdict.js';

export interface EvictorOptions {
  readonly prefixes: readonly string[];
  readonly memoryBytesMax: number;
}

export interface EvictorPorts {
  readonly engine: Pick<StorageEngine, 'partitions' | 'readHashes' | 'keptBytes'>;
  readonly usage: KeyUsage;
  readonly placement: () => Placement;
  /** Returns a peer's last answer to a probe, or undefined if it does not answer. Each answer is a new object. */
  readonly answerOf: (member: number) => { readonly eviction?: EvictionReport | undefined } | undefined;
  /** Returns this member's `EvictionReport.isReady`. */
  readonly isReady: () => boolean;
  readonly coordinator: Pick<Coordinator, 'delete'>;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: { warn(fields: object, message: string): void };
}

/** The partitions that have the same preference list share a hand. */
interface Circle {
  readonly owners: readonly number[];
  readonly hand: Hand;
}

export class Evictor {
  /** The number of keys that this member has evicted since it started. */
  evictedKeys = 0;
  /** Is true while evicting all that may be evicted would not bring the memory down to the threshold. */
  isExhausted = false;
  readonly #options: EvictorOptions;
  readonly #ports: EvictorPorts;
  #view: { readonly placement: Placement; readonly circles: readonly Circle[] } | undefined;
  /** This member's `keptBytes` at the time when it first saw each report. */
  readonly #keptBytesAt = new WeakMap<EvictionReport, number>();
  #cancelTimer: () => void = () => undefined;
  #isStopped = false;

  constructor(options: EvictorOptions, ports: EvictorPorts) {
    this.#options = options;
    this.#ports = ports;
  }

  /** @returns a function that stops the evictor */
  start(): () => void {
    this.#turnAfter(evictionIntervalMs);
    return () => {
      this.#isStopped = true;
      this.#cancelTimer();
    };
  }

  report(): EvictionReport {
    const { engine, isReady } = this.#ports;
    return { ...this.#options, keptBytes: engine.keptBytes, isReady: isReady() };
  }

  /** Returns why a put may have found no room, as part of a sentence. */
  whyNoRoom(): string {
    return this.isExhausted
      ? 'nothing is left to evict'
      : 'eviction or the purging of evicted keys has not kept up (see kv doctor)';
  }

  #turnAfter(delayMs: number): void {
    if (this.#isStopped) return;
    this.#cancelTimer = this.#ports.timers.after(delayMs, () => {
      this.#turn().then(
        (nextMs) => this.#turnAfter(nextMs),
        (error: unknown) => {
          this.#ports.logger.warn({ err: error }, 'eviction failed');
          this.#turnAfter(evictionIdleMs);
        },
      );
    });
  }

  /** @returns the pause before the next turn */
  async #turn(): Promise<number> {
    const moves = this.#moveHands();
    const victims = moves.flatMap((moved) => moved.victims);
    // A key whose delete fails is still there in the next lap.
    const outcomes = await Promise.allSettled(
      victims.map((key) =>
        this.#ports.coordinator.delete({ key, consistency: 'quorum', wantPrevious: false }),
      ),
    );
    const evicted = outcomes.filter(({ status }) => status === 'fulfilled').length;
    this.evictedKeys += evicted;
    if (this.isExhausted && !moves.some((moved) => moved.hasSeenEvictable)) return evictionIdleMs;
    const isBehind = evicted === victims.length && moves.some((moved) => moved.hasStoppedEarly);
    return isBehind ? evictionRestMs : evictionIntervalMs;
  }

  #moveHands(): Moved[] {
    const placement = this.#ports.placement();
    const own = this.report();
    const due = this.#circlesOf(placement).flatMap(({ owners, hand }) => {
      const answering = owners.flatMap((member) =>
        member === placement.self ? { member, report: own } : this.#asAnswering(member, own),
      );
      const verdict = judgeEviction(answering, owners.length);
      if (verdict?.leader === placement.self && verdict.excessShare > 0) return { hand, ...verdict };
      hand.rest();
      return [];
    });
    const recordsMax = Math.ceil(evictionRecordsMax / due.length);
    const moves = due.map(({ hand, excessShare, prefixes }) =>
      hand.move({ share: excessShare, recordsMax, isEvictable: matcherOf(prefixes) }),
    );
    this.isExhausted =
      due.length > 0 && due.every(({ hand, excessShare }) => (hand.evictableShare ?? 1) < excessShare);
    return moves;
  }

  /**
   * A peer reports once a second. Until its next report, its memory is taken to change as this member's does. Otherwise the
   * same excess would be evicted in every turn.
   */
  #asAnswering(member: number, own: EvictionReport): AnsweringOwner[] {
    const answer = this.#ports.answerOf(member);
    if (answer === undefined) return [];
    const { eviction: report } = answer;
    if (report === undefined) return [{ member, report }];
    const keptBytesThen = this.#keptBytesAt.get(report) ?? own.keptBytes;
    this.#keptBytesAt.set(report, keptBytesThen);
    return [{ member, report: { ...report, keptBytes: report.keptBytes + own.keptBytes - keptBytesThen } }];
  }

  #circlesOf(placement: Placement): readonly Circle[] {
    if (this.#view?.placement === placement) return this.#view.circles;
    const { engine, random } = this.#ports;
    const lists = new Map<string, { readonly owners: readonly number[]; readonly partitions: number[] }>();
    for (let partition = 0; partition < engine.partitions; partition += 1) {
      // While owners change, the old ones decide, because the new ones do not hold the records yet.
      const owners = placement.joint?.(partition)?.old ?? placement.owners(partition);
      const list = lists.get(owners.join()) ?? { owners, partitions: [] };
      list.partitions.push(partition);
      if (owners.includes(placement.self)) lists.set(owners.join(), list);
    }
    const circles = [...lists.values()].map(({ owners, partitions }) => ({
      owners,
      hand: new Hand(partitions, random.float(), this.#ports),
    }));
    this.#view = { placement, circles };
    return circles;
  }
}
