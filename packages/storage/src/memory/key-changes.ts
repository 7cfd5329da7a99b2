import { type KeyName, type KeySelector, nameOf, SelectorIndex } from '@kv/watch';

import type { KeyObserver } from './key-observers.js';
import type { ReadableMemory } from './readable-memory.js';
import { keyBytesAt } from './records/record-words.js';
import { wordOf } from './records/segment.js';

/** Is called in the midst of a change of the memory, so it must neither throw nor read or write records. It may remove itself. */
export type KeyListener = (key: KeyName) => void;

/** Tells listeners which of their keys have changed. It observes the memory only while there are listeners. */
export class KeyChanges implements KeyObserver {
  readonly #memory: ReadableMemory;
  readonly #listeners = new SelectorIndex<KeyListener>();

  constructor(memory: ReadableMemory) {
    this.#memory = memory;
  }

  /** @returns a function that removes the listener from this selector */
  listen(selector: KeySelector, listener: KeyListener): () => void {
    const { observers } = this.#memory;
    if (this.#listeners.isEmpty) observers.add(this);
    this.#listeners.add(selector, listener);
    return () => {
      this.#listeners.delete(selector, listener);
      if (this.#listeners.isEmpty) observers.remove(this);
    };
  }

  changed(previous: number, next: number): void {
    this.#tell(next === 0 ? previous : next);
  }

  valueDropped(location: number): void {
    this.#tell(location);
  }

  #tell(location: number): void {
    const memory = this.#memory;
    const bytes = memory.bytesAt(location);
    const end = memory.valueStartAt(location);
    const start = end - keyBytesAt(memory.wordsAt(location), wordOf(location));
    const listeners = this.#listeners.matches(bytes, start, end);
    if (listeners === undefined) return;
    const key = nameOf(bytes.subarray(start, end));
    for (const listener of listeners) listener(key);
  }
}
