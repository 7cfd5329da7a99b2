import type { KeyObserver } from './key-observers.js';
import { FrozenState } from './frozen-state.js';
import type { SegmentedMemory } from './segmented-memory.js';

/** The frozen states that somebody reads. As long as there are none, writes pay nothing. */
export class FrozenStates implements KeyObserver {
  readonly #memory: SegmentedMemory;
  /** The references are weak, so that an abandoned frozen state does not collect changes forever. */
  readonly #open = new Set<WeakRef<FrozenState>>();
  #newest: WeakRef<FrozenState> | undefined;

  constructor(memory: SegmentedMemory) {
    this.#memory = memory;
  }

  /** The memory that the frozen states take. */
  get bytes(): number {
    let bytes = 0;
    for (const each of this.#open) bytes += each.deref()?.bytes ?? 0;
    return bytes;
  }

  /**
   * Freezes the current state. Readers that begin between the same two writes share it, so
   * changes are kept once.
   */
  now(): FrozenState {
    const newest = this.#newest?.deref();
    if (newest?.isPresent === true) return newest;
    const state = new FrozenState(this.#memory, () => {
      this.#end(held);
    });
    const held = new WeakRef(state);
    if (this.#open.size === 0) this.#memory.observers.add(this);
    this.#open.add(held);
    this.#newest = held;
    return state;
  }

  changed(previous: number, next: number): void {
    for (const each of this.#open) {
      const state = each.deref();
      if (state === undefined) this.#end(each);
      else state.changed(previous, next);
    }
  }

  #end(state: WeakRef<FrozenState>): void {
    this.#open.delete(state);
    if (this.#newest === state) this.#newest = undefined;
    if (this.#open.size === 0) this.#memory.observers.remove(this);
  }
}
