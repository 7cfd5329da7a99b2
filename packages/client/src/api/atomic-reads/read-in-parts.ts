/**
 * An atomic read of any size (protocol rule *Large reads*). Most are a single operation. A larger one reads its parts in passes, until
 * a pass finds no change. Only new values travel in a later pass.
 *
 * The keys that have changed are read as one part between two passes over the calm ones, which therefore hold at that part's instant.
 * If ever new keys change, the read holds them all.
 */
import { atomicReadBytesMax, atomicReadKeysMax } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { PackedEntry } from '@kv/proto';

import { heldPartsMax, partsAtOnce, passesBeforeHold, passesPerHold } from '../../limits/retries.js';
import type { Attempts } from '../../operations/attempts.js';
import { AtomicRead, type WantedKey } from '../../operations/kinds/atomic-read.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import { type Hold, takeHold } from './holds.js';

export interface PartsOptions {
  /** The time limit is that of each part, and of all passes after the second. */
  readonly bounds: Bounds;
  readonly onPart?: ((addedBytes: number) => void) | undefined;
  readonly mayChange?: ((entry: PackedEntry) => boolean) | undefined;
}

/** Returns one entry for each key. */
export async function readAtomically(
  attempts: Attempts,
  keys: readonly WantedKey[],
  options: PartsOptions,
): Promise<PackedEntry[]> {
  if (keys.length === 0) return [];
  if (keys.length > atomicReadKeysMax) return new ReadInParts(attempts, keys, options).run(undefined);
  const entries = await attempts.run(new AtomicRead(keys, options.bounds));
  const isComplete = entries.every((entry, index) => !lacksValue(keys[index]!, entry));
  return isComplete ? entries : new ReadInParts(attempts, keys, options).run(entries);
}

interface Cell extends WantedKey {
  /** The latest entry of the key. */
  entry: PackedEntry | undefined;
  hasChanged: boolean;
}

interface Pass {
  /** Whether the entries are those of a single operation. */
  readonly isInstant: boolean;
  readonly changed: ReadonlySet<Cell>;
}

class ReadInParts {
  readonly #attempts: Attempts;
  readonly #options: PartsOptions;
  readonly #cells: readonly Cell[];
  #bounds: Bounds;
  #hold: Hold | undefined;
  /** Whether the changes that `mayChange` allows no longer count. */
  #isLenient = false;

  constructor(attempts: Attempts, keys: readonly WantedKey[], options: PartsOptions) {
    this.#attempts = attempts;
    this.#options = options;
    this.#cells = keys.map(({ key, omitsValue }) => ({
      key,
      omitsValue,
      entry: undefined,
      hasChanged: false,
    }));
    this.#bounds = options.bounds;
  }

  /** @param first The entries of all keys at one instant, if only some of their values are missing. */
  async run(first: readonly PackedEntry[] | undefined): Promise<PackedEntry[]> {
    try {
      const { isInstant } = await this.#pass(this.#cells, first);
      // The first pass has waited for the client's earlier writes. Its later ones may wait for the hold of this read.
      this.#bounds = { ...this.#bounds, passesWrites: true };
      if (!isInstant) await this.#settle();
    } finally {
      this.#hold?.release();
    }
    return this.#cells.map(({ entry }) => entry!);
  }

  async #settle(): Promise<void> {
    const { clock } = this.#attempts.ports;
    const { timeoutMs } = this.#bounds;
    let cells = this.#cells;
    const strictPasses = passesBeforeHold - 1 + (canHold(cells) ? passesPerHold - 1 : 0);
    let busy = new Set<Cell>();
    let endsAtMs = Infinity;
    for (let passes = 1; clock.monotonicMs() < endsAtMs; passes += 1) {
      if (passes === strictPasses + 1) cells = this.#beginLeniency();
      if (canHold(cells) && passes >= passesBeforeHold && (passes - passesBeforeHold) % passesPerHold === 0) {
        this.#hold?.release();
        const keys = cells.map(({ key }) => key);
        this.#hold = await takeHold(this.#attempts, keys, { forCommit: false, bounds: this.#bounds });
      }
      const { isInstant, changed } = await this.#pass(cells.filter((cell) => !busy.has(cell)));
      if (changed.size === 0 || (isInstant && busy.size === 0)) return;
      if (passes === passesBeforeHold) endsAtMs = clock.monotonicMs() + timeoutMs;
      for (const cell of changed) busy.add(cell);
      if (busy.size > atomicReadKeysMax || !(await this.#pass([...busy])).isInstant) busy = new Set();
    }
    const message = `other clients kept changing the ${this.#cells.length} keys for ${timeoutMs} ms; read at most ${atomicReadKeysMax} keys and ${atomicReadBytesMax} bytes at once`;
    throw new KvError('timeout', message, { reason: 'transaction-conflict' });
  }

  /** Returns the keys that must still be read. They are often few enough for a single part, or for one hold. */
  #beginLeniency(): readonly Cell[] {
    const { mayChange } = this.#options;
    if (mayChange === undefined) return this.#cells;
    this.#isLenient = true;
    return this.#cells.filter(
      ({ entry, hasChanged }) => hasChanged || isAbsent(entry!) || !mayChange(entry!),
    );
  }

  /** Reads each key, and again if its value has not fitted into the answer. */
  async #pass(cells: readonly Cell[], first?: readonly PackedEntry[]): Promise<Pass> {
    const changed = new Set<Cell>();
    const parts = first === undefined ? partsOf(cells) : [cells];
    if (first === undefined) await this.#readParts(parts, changed);
    else this.#note(cells, first, changed);
    let isInstant = parts.length === 1;
    for (let open = cells.filter(isOpen); open.length > 0; open = open.filter(isOpen)) {
      const isLenient = this.#isLenient;
      const changedAgain = new Set<Cell>();
      await this.#readParts(partsOf(open), changedAgain);
      isInstant &&= changedAgain.size === 0 && !isLenient;
      for (const cell of changedAgain) changed.add(cell);
    }
    return { isInstant, changed };
  }

  async #readParts(parts: readonly (readonly Cell[])[], changed: Set<Cell>): Promise<void> {
    // The lanes share the iterator. One that fails closes it, so the others begin no further part.
    const left = (function* () {
      yield* parts;
    })();
    const lane = async (): Promise<void> => {
      for (const part of left) {
        const read = new AtomicRead(part.map(stillWanted), this.#bounds);
        this.#note(part, await this.#attempts.run(read), changed);
      }
    };
    const results = await Promise.allSettled(parts.slice(0, partsAtOnce).map(lane));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }

  #note(part: readonly Cell[], entries: readonly PackedEntry[], changed: Set<Cell>): void {
    let addedBytes = 0;
    for (const [index, cell] of part.entries()) {
      const before = cell.entry;
      const now = entries[index]!;
      const isSame = before !== undefined && isSameEntry(before, now);
      if (isSame && now.value === undefined) continue;
      if (before !== undefined && !isSame && !(this.#isLenient && this.#excuses(cell, now))) {
        changed.add(cell);
        cell.hasChanged ||= !isOnlyPurged(before, now);
      }
      addedBytes += wantedBytesOf(cell, now) - (before === undefined ? 0 : wantedBytesOf(cell, before));
      cell.entry = now;
    }
    this.#options.onPart?.(addedBytes);
  }

  /**
   * Keys that are rewritten together again and again would be torn in nearly every read. So a key that has changed before is excused only
   * if it keeps its expiry, as after an increment, or its value, as after a touch.
   */
  #excuses({ entry, omitsValue, hasChanged }: Cell, now: PackedEntry): boolean {
    const before = entry!;
    if (isAbsent(before) && isAbsent(now)) return isOnlyPurged(before, now);
    if (![before, now].every((each) => isAbsent(each) || this.#options.mayChange!(each))) return false;
    if (!hasChanged) return true;
    if (isAbsent(before) || isAbsent(now)) return false;
    if (before.expiresAtMs === now.expiresAtMs || omitsValue === true) return true;
    return (
      before.value !== undefined && now.value !== undefined && Buffer.compare(before.value, now.value) === 0
    );
  }
}

function canHold(cells: readonly Cell[]): boolean {
  return cells.length <= heldPartsMax * atomicReadKeysMax;
}

/** Splits the keys so that the values which are known to be missing fit into the answers. */
function partsOf(cells: readonly Cell[]): Cell[][] {
  const parts: Cell[][] = [];
  let bytes = Infinity;
  for (const cell of cells) {
    const missingBytes = isOpen(cell) ? cell.entry!.valueBytes! : 0;
    if (bytes + missingBytes > atomicReadBytesMax || parts.at(-1)!.length === atomicReadKeysMax) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)!.push(cell);
    bytes += missingBytes;
  }
  return parts;
}

function stillWanted(cell: Cell): WantedKey {
  return cell.entry?.value === undefined ? cell : { key: cell.key, omitsValue: cell.entry.version };
}

function isOpen(cell: Cell): boolean {
  return cell.entry !== undefined && lacksValue(cell, cell.entry);
}

function lacksValue({ omitsValue }: WantedKey, { value, valueBytes, version }: PackedEntry): boolean {
  if (value !== undefined || valueBytes === undefined) return false;
  return typeof omitsValue === 'boolean' ? !omitsValue : !isSameVersion(omitsValue, version);
}

function wantedBytesOf(cell: Cell, entry: PackedEntry): number {
  return lacksValue(cell, entry) ? entry.valueBytes! : (entry.value?.length ?? 0);
}

function isAbsent({ valueBytes }: PackedEntry): boolean {
  return valueBytes === undefined;
}

/** A key without a record has the purge floor as its version, which moves on by itself (protocol rule *Confirm*). */
function isOnlyPurged(before: PackedEntry, now: PackedEntry): boolean {
  return isAbsent(before) && isAbsent(now) && now.version.node === 0;
}

/** An entry that has expired keeps its version. */
function isSameEntry(one: PackedEntry, other: PackedEntry): boolean {
  return one.valueBytes === other.valueBytes && isSameVersion(one.version, other.version);
}

function isSameVersion(one: PackedEntry['version'], other: PackedEntry['version']): boolean {
  return one.timestamp === other.timestamp && one.node === other.node;
}
