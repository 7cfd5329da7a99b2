import type { Version } from '@kv/client';

import type { Words } from '../commands/arguments.js';
import { nameOf, type Plan } from '../commands/step.js';
import { commandBytesMax, queuedCommandsMax, wordOverheadBytes } from '../limits.js';
import { CommandError } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';

/** A key as WATCH has read it. Without a version it was absent. */
export interface Watched {
  readonly key: Buffer;
  readonly version: Version | undefined;
}

/** What EXEC carries out. */
export interface Queued {
  readonly commands: readonly (() => Plan)[];
  readonly watched: readonly Watched[];
  /** A command was refused before it could be queued. */
  readonly isSpoilt: boolean;
  /** A WATCH has failed, so nobody knows whether its keys have changed. */
  readonly hasLostWatch: boolean;
}

/**
 * What a connection has collected by WATCH and after MULTI. Words and keys are kept as latin1 strings, because a word is a view that would
 * keep all the input in memory that came with it.
 */
export class Transaction {
  #commands: (() => Plan)[] | undefined;
  #watched = new Map<string, Version | undefined>();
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
      throw new CommandError(
        `ERR a transaction may have ${queuedCommandsMax} commands and ${commandBytesMax} bytes`,
      );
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
  watch(watched: Watched): void {
    const name = nameOf(watched.key);
    if (this.#watched.has(name)) return;
    if (this.#watched.size >= queuedCommandsMax)
      throw new CommandError(`ERR ${queuedCommandsMax} keys are watched already`);
    this.#watched.set(name, watched.version);
    this.#bytes += name.length + 2 * wordOverheadBytes;
  }

  loseWatch(): void {
    this.#hasLostWatch = true;
  }

  /** Ends the transaction and the watches. */
  take(): Queued {
    const queued = {
      commands: this.#commands ?? [],
      watched: [...this.#watched].map(([name, version]) => ({ key: bulk(name), version })),
      isSpoilt: this.#isSpoilt,
      hasLostWatch: this.#hasLostWatch,
    };
    this.#commands = undefined;
    this.#watched = new Map();
    this.#isSpoilt = this.#hasLostWatch = false;
    this.#bytes = 0;
    return queued;
  }
}
