/**
 * Which operations go to their key's home, one owner that all clients agree on. Two coordinators that write one key at the
 * same time find each other's `newer` and take another timestamp, and reads beside them find replicas that differ; one coordinator
 * sends all of it in order. So a key with several writes under way goes home, until none is left. Where many operations
 * are of such keys all go home: then messages are split anyway, and keys that are only warm meet nobody either.
 *
 * Keys are told apart by some bits of their hashes: one that is taken for another is sent where it need not go.
 */
import { hotKeySlots, hotKeyWrites, hotSampleOperations, hotShareMax } from '../limits.js';

export class HotKeys {
  /** Of each slot twice the writes under way, and one more while it is hot: both in one word, as memory is waited for. */
  readonly #states = new Uint32Array(hotKeySlots);
  /** Of the sample that is being taken. */
  #operations = 0;
  #hotOperations = 0;
  #areMany = false;
  #hotWrites = hotKeyWrites;

  /**
   * In a larger cluster a key needs one write more to be hot, for each doubling. With more operations in flight more of them meet by chance,
   * and each that leaves its batch costs messages of its own.
   */
  fitTo(members: number): void {
    this.#hotWrites = hotKeyWrites + Math.max(0, Math.ceil(Math.log2(members / smallClusterMembers)));
  }

  /** Asked once for each operation, as it is issued. */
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

  /** Besides the operation itself. */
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

/** So many members get messages in every turn anyway. */
const smallClusterMembers = 3;

const hot = 1;
const oneWrite = 2;

/** The low bits of a key's hash: the high ones name the partition. */
export function slotOf(hash: number): number {
  return hash & (hotKeySlots - 1);
}
