/**
 * Does the order of a key's versions agree with real time? Each version has two *places* in that order: while its value lives,
 * and once it is gone. No operation may lie below the place of one that ended before it began.
 *
 * "Not found" often does not tell its version. It gets the lowest place that it can have: every rule here is a lower bound, so
 * if any choice fits, that one does.
 */
import { earliestExpiryMs, livesBy } from '../expiry.js';
import type { Findings } from '../findings.js';
import { versionRead } from '../floor.js';
import type { Drift, Operation, ReadOperation, WriteOperation } from '../history.js';
import type { Version } from '../basic-types.js';
import { hides, isStrong, isWrite, type KeyHistory } from '../key-history.js';
import { sweep } from '../sweep.js';
import { textOfVersion } from '../version-order.js';
import { byVersion, isRuledOut, type Stamped } from './effects.js';
import { isTried } from './plain-operations.js';

export interface RegisterFacts {
  readonly effects: readonly Stamped[];
  readonly expiryToleranceMs: number | undefined;
  readonly drifts: readonly Drift[];
}

/** The place before the first write. */
const initial = -1;

export function checkRealTime(key: KeyHistory, facts: RegisterFacts, findings: Findings): void {
  const places = new Places(key, facts);
  const placed = new Map<Operation, number>();
  let reached: { readonly place: number; readonly by: Operation } | undefined;
  sweep(key, {
    began: (operation) => {
      if (!isStrong(operation)) return;
      const least = reached?.place ?? initial;
      const place = isWrite(operation) ? places.ofWrite(operation) : places.ofRead(operation, least);
      if (place === undefined) return;
      // A write of unknown outcome may take effect long after its end.
      if (!isWrite(operation) || operation.outcome === 'ok') placed.set(operation, place);
      const other = place < least ? reached?.by : places.skipping(place);
      if (other !== undefined) findings.reportOperations('no order fits', [other, operation]);
    },
    ended: (operation) => {
      const place = placed.get(operation) ?? initial;
      if (place > (reached?.place ?? initial)) reached = { place, by: operation };
    },
  });
}

class Places {
  readonly #stamps: readonly Stamped[];
  readonly #ranks: ReadonlyMap<string, number>;
  readonly #effects: ReadonlyMap<WriteOperation, Version>;
  /**
   * Holds the places between an update and the state that it was applied to. The key was never
   * in those states.
   */
  readonly #skipped = new Map<number, WriteOperation>();
  readonly #toleranceMs: number;
  readonly #drifts: readonly Drift[];

  constructor({ writes }: KeyHistory, { effects, expiryToleranceMs = Infinity, drifts }: RegisterFacts) {
    this.#stamps = writes
      .flatMap((write) =>
        write.stamps.filter(({ disowned }) => !disowned).map(({ version }) => ({ version, write })),
      )
      .sort(byVersion);
    this.#ranks = new Map(this.#stamps.map(({ version }, rank) => [textOfVersion(version), rank]));
    this.#effects = new Map(effects.map(({ write, version }) => [write, version]));
    this.#toleranceMs = expiryToleranceMs;
    this.#drifts = drifts;
    for (const { write, version } of effects) {
      const before = isTried(write) ? write.tried.before : undefined;
      const from = before && this.#of(before.version, { isGone: before.value === undefined });
      const to = this.#of(version, { isGone: false }) ?? initial;
      for (let place = (from ?? to) + 1; place < to; place += 1) this.#skipped.set(place, write);
    }
  }

  /** The update that rules this place out. */
  skipping(place: number): WriteOperation | undefined {
    return this.#skipped.get(place);
  }

  /** A version of a write at QUORUM or ALL that was not acknowledged is ordered by its timestamp alone. */
  ofWrite(write: WriteOperation): number | undefined {
    const version = write.level === 'linearizable' ? this.#effects.get(write) : write.version;
    return version && this.#of(version, { isGone: false });
  }

  /**
   * Returns the place of a read, or undefined if it failed. The place is `initial` if the read found nothing
   * and no place from `least` on explains that.
   */
  ofRead(read: ReadOperation, least: number): number | undefined {
    if (read.answer === undefined) return undefined;
    const version = versionRead(read);
    if (version !== undefined) return this.#of(version, { isGone: read.answer.kind === 'hidden' });
    if (least === initial) return initial;
    for (let rank = Math.floor(least / 2); rank < this.#stamps.length; rank += 1) {
      const place = 2 * rank + 1;
      if (!this.#skipped.has(place) && this.#mayHide(this.#stamps[rank]!, read)) return place;
    }
    return initial;
  }

  #mayHide({ write, version }: Stamped, { endedMs }: ReadOperation): boolean {
    const deciding = this.#drifts.filter((drift) => livesBy(drift, write, version));
    return (
      hides(write) && !isRuledOut(write) && earliestExpiryMs(write, this.#toleranceMs, deciding) <= endedMs
    );
  }

  #of(version: Version, { isGone }: { readonly isGone: boolean }): number | undefined {
    const rank = this.#ranks.get(textOfVersion(version));
    return rank === undefined ? undefined : 2 * rank + (isGone ? 1 : 0);
  }
}
