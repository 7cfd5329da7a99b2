import type { KeyObserver } from './key-observers.js';
import { Snapshot } from './snapshot.js';
import type { SegmentedMemory } from './segmented-memory.js';

/** The snapshots that somebody reads. As long as there are none, writes pay nothing. */
export class Snapshots implements KeyObserver {
  readonly #memory: SegmentedMemory;
  /** The references are weak, so that an abandoned snapshot does not collect changes forever. */
  readonly #open = new Set<WeakRef<Snapshot>>();
  #newest: WeakRef<Snapshot> | undefined;

  constructor(memory: SegmentedMemory) {
    this.#memory = memory;
  }

  /** The memory that the open snapshots take. */
  get bytes(): number {
    let bytes = 0;
    for (const each of this.#open) bytes += each.deref()?.bytes ?? 0;
    return bytes;
  }

  /**
   * Returns a snapshot of the current state. Readers that begin between the same two writes share it, so
   * changes are kept once.
   */
  now(): Snapshot {
    const newest = this.#newest?.deref();
    if (newest?.isPresent === true) return newest;
    const snapshot = new Snapshot(this.#memory, () => {
      this.#end(held);
    });
    const held = new WeakRef(snapshot);
    if (this.#open.size === 0) this.#memory.observers.add(this);
    this.#open.add(held);
    this.#newest = held;
    return snapshot;
  }

  changed(previous: number, next: number): void {
    for (const each of this.#open) {
      const snapshot = each.deref();
      if (snapshot === undefined) this.#end(each);
      else snapshot.changed(previous, next);
    }
  }

  #end(snapshot: WeakRef<Snapshot>): void {
    this.#open.delete(snapshot);
    if (this.#newest === snapshot) this.#newest = undefined;
    if (this.#open.size === 0) this.#memory.observers.remove(this);
  }
}
