/**
 * The entries that came with the refusal of a commit, which save the next attempt its reads (protocol rule *Refusal entries*). They may
 * be outdated already, so an attempt that has used one is always checked.
 */
import type { TimePorts } from '../updates/waits.js';
import type { CommitResult, KeyName } from './commit.js';
import type { Instant } from './read-only-retries.js';
import type { StoredEntry } from './transaction.js';

/** A refusal has the entries of all checked keys, or none. */
export type CommitAnswer<Version> = CommitResult<KeyName, Version> & { readonly entries?: Instant<Version> };

/**
 * A read would now return something fresher. A function that reads a hot key only after slow work would otherwise get an old entry each
 * time, and never succeed.
 */
const entryAgeMsMax = 1;

export class RefusalEntries<Version> {
  isUsed = false;
  readonly #entries: Instant<Version>;
  readonly #clock: TimePorts['clock'];
  readonly #staleAtMs: number;

  constructor(entries: Instant<Version>, clock: TimePorts['clock']) {
    this.#entries = entries;
    this.#clock = clock;
    this.#staleAtMs = clock.monotonicMs() + entryAgeMsMax;
  }

  /** Returns undefined if the key has to be read from the store. */
  read(name: KeyName): Promise<StoredEntry<Version> | undefined> | undefined {
    if (!this.#entries.has(name) || this.#clock.monotonicMs() >= this.#staleAtMs) return undefined;
    this.isUsed = true;
    return Promise.resolve(this.#entries.get(name));
  }
}
