/**
 * Decides which operations go to their key's home, which is one owner that all clients agree on. Two coordinators that write one
 * key concurrently get `newer` from the replicas and need another timestamp, and concurrent reads find replicas that differ. A
 * single coordinator sends everything in order. So a key with several writes in flight is hot, and goes home until none is left.
 *
 * If many operations are on hot keys, all operations go home. Batches are split anyway then, and warm keys avoid conflicts too.
 *
 * Keys are told apart by a few bits of their hashes. A collision only sends a key home needlessly.
 */
import { hotKeySlots, hotKeyWrites, hotSampleOperations, hotShareMax } from '../limits.js';

export class HotKeys {
  /** Each slot holds twice its writes in flight, plus 1 while it is hot. One word for both saves a cache miss. */
  readonly #states = new Uint32Array(hotKeySlots);
  /** The number of operations in the current sample. */
  #operations = 0;
  #hotOperations = 0;
  #areMany = false;
  #hotWrites = hotKeyWrites;

  /**
   * Raises the threshold for a hot key by one write for each doubling of the cluster. With more operations in flight more of them
   * collide by chance, and each that leaves its batch costs messages of its own.
   */
  fitTo(members: number): void {
    this.#hotWrites = hotKeyWrites + Math.max(0, Math.ceil(Math.log2(members / smallClusterMembers)));
  }

  /** Returns whether an operation goes to its key's home. Call it once per operation, since it counts them. */
  goesHome(slot: number): boolean {
    const isHot = (this.#states[slot]! & hot) !== 0;
    this.#operations += 1;
    if (isHot) this.#hotOperations += 1;
    if (this.#operations === hotSampleOperations) {
      this.#areMany = this.#hotOperations > hotShareMax * hotSampleOperations;
      this.#operations = 0;
      this.#hotOperations = 0;
    }
    return isHot || this.#areMany;
  }

  /** Returns whether the operation's slot has writes in flight other than the operation itself. */
  hasOtherWrites({ slot, isWrite }: { readonly slot: number; readonly isWrite: boolean }): boolean {
    return this.#states[slot]! >= (isWrite ? 2 : 1) * oneWrite;
  }

  beginWrite(slot: number): void {
    const state = this.#states[slot]! + oneWrite;
    this.#states[slot] = state >= this.#hotWrites * oneWrite ? state | hot : state;
  }

  endWrite(slot: number): void {
    const state = this.#states[slot]! - oneWrite;
    this.#states[slot] = state === hot ? 0 : state;
  }
}

/** In a cluster of this size every member gets a message in every turn anyway. */
const smallClusterMembers = 3;

const hot = 1;
const oneWrite = 2;

/** Uses the low bits of a key's hash, because the high bits select the partition. */
export function slotOf(hash: number): number {
  return hash & (hotKeySlots - 1);
}
