import { KeyArena } from './key-arena.js';

/**
 * Keys in the order of their bytes: blocks of references, each block and the blocks among themselves in order. To put a key
 * in moves at most one block's words; a list of ten million keys has some 26,000 blocks.
 */
export class OrderedKeys {
  readonly arena: KeyArena;
  #blocks: Block[] = [];
  /**
   * The separator `n` is above all keys of block `n`, and not above any of the next. Separators have an arena of their own, which stays in
   * the CPU's cache. The blocks' first keys would cost several cache misses at each step of a search.
   */
  readonly #separators: number[] = [];
  readonly #separatorArena = new KeyArena();
  #size = 0;

  constructor(arena = new KeyArena()) {
    this.arena = arena;
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    // Where there are many blocks, nearly all have grown to the full size.
    const refs =
      this.#blocks.length === 1 ? this.#blocks[0]!.refs.length : this.#blocks.length * blockKeysMax;
    return this.arena.bytes + this.#separatorArena.bytes + refs * 4 + this.#blocks.length * blockObjectBytes;
  }

  /** Appends a key that is already in the arena and sorts after all others. */
  push(ref: number): void {
    let block = this.#blocks.at(-1);
    if (block === undefined || block.count >= blockKeysFilled) {
      if (block !== undefined) this.#separators.push(this.arena.copyTo(this.#separatorArena, ref));
      this.#blocks.push((block = emptyBlock()));
    }
    makeRoom(block);
    block.refs[block.count] = ref;
    block.count += 1;
    this.#size += 1;
  }

  /** Does nothing if the key is there. */
  insert(key: Uint8Array): void {
    if (this.#blocks.length === 0) this.#blocks.push(emptyBlock());
    const place = this.#lowerBound(key);
    const block = this.#blocks[place.block]!;
    if (place.index < block.count && this.arena.compare(block.refs[place.index]!, key) === 0) return;
    makeRoom(block);
    block.refs.copyWithin(place.index + 1, place.index, block.count);
    block.refs[place.index] = this.arena.add(key);
    block.count += 1;
    this.#size += 1;
    if (block.count === blockKeysMax) this.#split(place.block);
  }

  /** Does nothing if the key is not there. */
  delete(key: Uint8Array): void {
    const place = this.#lowerBound(key);
    const block = this.#blocks[place.block];
    if (block === undefined || place.index >= block.count) return;
    const ref = block.refs[place.index]!;
    if (this.arena.compare(ref, key) !== 0) return;
    this.arena.remove(ref);
    block.refs.copyWithin(place.index, place.index + 1, block.count);
    block.count -= 1;
    this.#size -= 1;
    if (block.count > 0) return;
    this.#blocks.splice(place.block, 1);
    for (const separator of this.#separators.splice(Math.max(0, place.block - 1), 1))
      this.#separatorArena.remove(separator);
  }

  /**
   * Yields the keys from `key` upwards, including it unless `after` is set. They are valid only
   * until the next change.
   */
  *from(key: Uint8Array | undefined, { after }: { readonly after: boolean }): Generator<Uint8Array, void> {
    const place = key === undefined ? { block: 0, index: 0 } : this.#lowerBound(key);
    let index = place.index + (after && key !== undefined && this.#isAt(place, key) ? 1 : 0);
    for (let at = place.block; at < this.#blocks.length; at += 1, index = 0) {
      const { refs, count } = this.#blocks[at]!;
      for (; index < count; index += 1) yield this.arena.get(refs[index]!);
    }
  }

  /**
   * Yields the keys from `key` downwards, including it unless `after` is set. They are valid
   * only until the next change.
   */
  *downFrom(
    key: Uint8Array | undefined,
    { after }: { readonly after: boolean },
  ): Generator<Uint8Array, void> {
    const end = this.#blocks.length - 1;
    const place =
      key === undefined ? { block: end, index: this.#blocks[end]?.count ?? 0 } : this.#lowerBound(key);
    let index = place.index - (!after && key !== undefined && this.#isAt(place, key) ? 0 : 1);
    for (
      let at = place.block;
      at >= 0 && this.#blocks.length > 0;
      at -= 1, index = (this.#blocks[at]?.count ?? 0) - 1
    ) {
      const { refs } = this.#blocks[at]!;
      for (; index >= 0; index -= 1) yield this.arena.get(refs[index]!);
    }
  }

  #isAt({ block, index }: Place, key: Uint8Array): boolean {
    const found = this.#blocks[block];
    return found !== undefined && index < found.count && this.arena.compare(found.refs[index]!, key) === 0;
  }

  /** Returns the place of the first key that is not below `key`. It may lie past the end of a block. */
  #lowerBound(key: Uint8Array): Place {
    let low = 0;
    let high = this.#blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#separatorArena.compare(this.#separators[middle - 1]!, key) <= 0) low = middle;
      else high = middle - 1;
    }
    const block = this.#blocks[low];
    if (block === undefined) return { block: 0, index: 0 };
    let first = 0;
    let last = block.count;
    while (first < last) {
      const middle = (first + last) >>> 1;
      if (this.arena.compare(block.refs[middle]!, key) < 0) first = middle + 1;
      else last = middle;
    }
    return { block: low, index: first };
  }

  #split(at: number): void {
    const block = this.#blocks[at]!;
    const half = block.count >>> 1;
    const second = { refs: new Uint32Array(blockKeysMax), count: block.count - half };
    second.refs.set(block.refs.subarray(half, block.count));
    block.count = half;
    this.#blocks.splice(at + 1, 0, second);
    this.#separators.splice(at, 0, this.arena.copyTo(this.#separatorArena, second.refs[0]!));
  }
}

interface Place {
  readonly block: number;
  readonly index: number;
}

interface Block {
  refs: Uint32Array;
  count: number;
}

function emptyBlock(): Block {
  return { refs: new Uint32Array(blockKeysFirst), count: 0 };
}

/** Makes room for one more key. */
function makeRoom(block: Block): void {
  const { refs, count } = block;
  if (count < refs.length) return;
  block.refs = new Uint32Array(Math.min(2 * refs.length, blockKeysMax));
  block.refs.set(refs);
}

const blockKeysMax = 512;

/** The approximate overhead of a block's objects, apart from its references. */
const blockObjectBytes = 160;

/**
 * A block starts small, because each of a thousand partitions has an order, and most have a handful of keys.
 */
const blockKeysFirst = 16;

/** Blocks that are filled in order stop at this count, to leave room for later insertions. */
const blockKeysFilled = 384;
