/**
 * The order in which HSCAN, SSCAN and ZSCAN visit members. A member's position is a hash of its bytes, and a cursor is the position at
 * which the next page begins. So a cursor needs no state, is valid at every gateway, and skips no member when others come or go.
 */

/** A position has 31 bits, which leaves 22 bits of a double for the index of its member. No value has room for more members. */
const indexCount = 2 ** 22;

export interface Page {
  readonly members: readonly string[];
  /** The cursor of the next page, or 0 after the last. */
  readonly cursor: number;
}

export class ScanOrder {
  readonly #members: readonly string[];
  /** Each number holds a position and an index, because a typed array sorts many times as fast as objects do. */
  readonly #sorted: Float64Array;

  constructor(members: Iterable<string>) {
    this.#members = [...members];
    this.#sorted = new Float64Array(
      this.#members.map((member, index) => positionOf(member) * indexCount + index),
    ).sort();
  }

  /** A page exceeds `count` only by members that share the position of its last, since no cursor lies between them. */
  pageAt(cursor: number, count: number): Page {
    const { length } = this.#sorted;
    const start = this.#rankOf(cursor);
    const end = start + count < length ? this.#rankOf(this.#positionAt(start + count - 1) + 1) : length;
    return {
      members: Array.from(this.#sorted.subarray(start, end), (each) => this.#members[each % indexCount]!),
      cursor: end === length ? 0 : this.#positionAt(end),
    };
  }

  /** Returns how many members lie before the position. */
  #rankOf(position: number): number {
    let low = 0;
    let high = this.#sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#positionAt(middle) < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #positionAt(rank: number): number {
    return Math.floor(this.#sorted[rank]! / indexCount);
  }
}

/** This is FNV-1a without its lowest bit. It must never change, because a scan may move between gateways of different releases. */
function positionOf(member: string): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < member.length; at += 1) hash = Math.imul(hash ^ member.charCodeAt(at), 0x0100_0193);
  return hash >>> 1;
}
