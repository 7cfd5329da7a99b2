import type { RowShape, ShareBounds } from './quotas.js';
import type { Roster } from './roster.js';

// Inside jest, reading a global costs many times as much as in plain Node.
const { max, min } = Math;

/**
 * Tracks what is left to assign while replica sets take their partitions one after the other. No set may take
 * so many that the rest could not be assigned. It is left open which members round their share up, so that
 * the members of a set can round alike.
 */
export class Room {
  /** Partitions that no set has taken yet. */
  partitions: number;
  readonly #roster: Roster;
  readonly #shape: RowShape;
  readonly #fewest: Int32Array;
  readonly #most: Int32Array;
  readonly #fewestOfZone: Int32Array;
  readonly #mostOfZone: Int32Array;

  constructor(roster: Roster, shape: RowShape, partitions: number, { fewest, most }: ShareBounds) {
    this.partitions = partitions;
    this.#roster = roster;
    this.#shape = shape;
    this.#fewest = fewest.slice();
    this.#most = most.slice();
    this.#fewestOfZone = new Int32Array(roster.zoneCount);
    this.#mostOfZone = new Int32Array(roster.zoneCount);
  }

  /** The most partitions that these members can take together. */
  amountFor(set: readonly number[]): number {
    let possible = 0;
    let limit = min(this.partitions, ...set.map((member) => this.#most[member]!));
    // Most sets can take all that their smallest member has room for, so the search begins there.
    for (let amount = limit; possible < limit; amount = (possible + limit + 1) >>> 1) {
      this.take(set, amount);
      if (this.#isFeasible()) possible = amount;
      else limit = amount - 1;
      this.take(set, -amount);
    }
    return possible;
  }

  take(set: readonly number[], amount: number): void {
    this.partitions -= amount;
    for (const member of set) {
      this.#fewest[member]! -= amount;
      this.#most[member]! -= amount;
    }
  }

  /** How many more partitions the member must get. */
  lackOf(member: number): number {
    return max(0, this.#fewest[member]!);
  }

  /**
   * Returns one way to share out the rest, as partitions by member index. A member that has enough gets more
   * only if no other can take them.
   */
  quotas(): Int32Array {
    const { zones } = this.#roster;
    const quotas = this.#fewest.map((_, member) => this.lackOf(member));
    const roomOfZone = new Int32Array(this.#roster.zoneCount).fill(this.partitions * this.#shape.perZoneMax);
    quotas.forEach((quota, member) => void (roomOfZone[zones[member]!]! -= quota));
    let left = quotas.reduce((rest, quota) => rest - quota, this.partitions * this.#shape.width);
    for (const member of [...quotas.keys()].sort((a, b) => quotas[b]! - quotas[a]!)) {
      const zone = zones[member]!;
      const more = min(left, roomOfZone[zone]!, min(this.#most[member]!, this.partitions) - quotas[member]!);
      quotas[member]! += more;
      roomOfZone[zone]! -= more;
      left -= more;
    }
    return quotas;
  }

  /** Whether quotas exist that fill all partitions, with no member twice in one and no zone more often than it may be. */
  #isFeasible(): boolean {
    const { partitions } = this;
    const { zones, zoneCount } = this.#roster;
    const fewestOfZone = this.#fewestOfZone.fill(0);
    const mostOfZone = this.#mostOfZone.fill(0);
    for (let member = 0; member < zones.length; member += 1) {
      if (this.#fewest[member]! > partitions) return false;
      fewestOfZone[zones[member]!]! += this.lackOf(member);
      mostOfZone[zones[member]!]! += min(this.#most[member]!, partitions);
    }
    const replicas = partitions * this.#shape.width;
    const zoneMax = partitions * this.#shape.perZoneMax;
    let fewest = 0;
    let most = 0;
    for (let zone = 0; zone < zoneCount; zone += 1) {
      if (fewestOfZone[zone]! > zoneMax) return false;
      fewest += fewestOfZone[zone]!;
      most += min(mostOfZone[zone]!, zoneMax);
    }
    return fewest <= replicas && replicas <= most;
  }
}
