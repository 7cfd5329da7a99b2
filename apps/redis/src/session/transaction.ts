import type { Version } from '@kv/client';

import type { Words } from '../commands/arguments.js';
import { nameOf, type Plan } from '../commands/step.js';
import { commandBytesMax, queuedCommandsMax, wordOverheadBytes } from '../limits.js';
import { refusal } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';

/** A watched key, as a read has found it. */
export interface Watched {
  readonly key: Buffer;
  readonly exists: boolean;
  /** The version of the key's entry, or of its tombstone. */
  readonly version: Version | undefined;
}

/** What EXEC carries out. */
export interface Queued {
  readonly commands: readonly (() => Plan)[];
  readonly watched: readonly Watched[];
  /** True if a command was refused before it could be queued. */
  readonly isSpoilt: boolean;
  /** True if a WATCH failed, so that it is unknown whether its keys have changed. */
  readonly hasLostWatch: boolean;
}

/**
 * Holds a connection's watched keys, and the commands that it has queued after MULTI. Words and keys are copied to latin1 strings, because
 * a word is a view that would keep its whole input buffer in memory.
 */
export class Transaction {
  /** The number of EXECs in a row that have failed because a watched key had changed. */
  losses = 0;
  readonly #onEnd: (() => void)[] = [];
  #commands: (() => Plan)[] | undefined;
  #watched = new Map<string, Omit<Watched, 'key'>>();
  #isSpoilt = false;
  #hasLostWatch = false;
  #bytes = 0;

  get isOpen(): boolean {
    return this.#commands !== undefined;
  }

  get heldBytes(): number {
    return this.#bytes;
  }

  open(): void {
    this.#commands = [];
  }

  /** @throws CommandError */
  queue(words: Words, plan: (words: Words) => Plan): void {
    if (this.#isSpoilt) return;
    const bytes = words.reduce((sum, word) => sum + word.length + wordOverheadBytes, this.#bytes);
    if (this.#commands!.length >= queuedCommandsMax || bytes > commandBytesMax) {
      this.spoil();
      throw refusal(`a transaction may have ${queuedCommandsMax} commands and ${commandBytesMax} bytes`);
    }
    const texts = words.map(nameOf);
    this.#commands!.push(() => plan(texts.map(bulk)));
    this.#bytes = bytes;
  }

  /** Makes the next EXEC fail. Outside a transaction it does nothing. */
  spoil(): void {
    this.#isSpoilt = this.isOpen;
  }

  /**
   * A key that is watched already keeps its older version.
   *
   * @throws CommandError
   */
  watch({ key, ...seen }: Watched): void {
    const name = nameOf(key);
    if (this.#watched.has(name)) return;
    if (this.#watched.size >= queuedCommandsMax)
      throw refusal(`${queuedCommandsMax} keys are watched already`);
    this.#watched.set(name, seen);
    this.#bytes += name.length + 2 * wordOverheadBytes;
  }

  isWatching(name: string): boolean {
    return this.#watched.has(name);
  }

  /** Calls the function when the watches end. */
  atEnd(act: () => void): void {
    this.#onEnd.push(act);
  }

  loseWatch(): void {
    this.#hasLostWatch = true;
    this.#endWatches();
  }

  /** Ends the transaction and the watches. */
  take(): Queued {
    const queued = {
      commands: this.#commands ?? [],
      watched: [...this.#watched].map(([name, seen]) => ({ key: bulk(name), ...seen })),
      isSpoilt: this.#isSpoilt,
      hasLostWatch: this.#hasLostWatch,
    };
    this.#commands = undefined;
    this.#watched = new Map();
    this.#isSpoilt = this.#hasLostWatch = false;
    this.#bytes = 0;
    this.#endWatches();
    return queued;
  }

  #endWatches(): void {
    for (const act of this.#onEnd.splice(0)) act();
  }
}
