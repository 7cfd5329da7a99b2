import type { RowShape } from './quotas.js';
import type { Roster } from './roster.js';

/** Marks an empty slot in a row, or the absence of an owner. */
export const nobody = -1;

/**
 * An assignment under construction: each partition has an unordered row of member indexes. The class keeps
 * the loads up to date and says whether a member may enter a row, but decides nothing.
 */
export class Placement {
  readonly roster: Roster;
  readonly shape: RowShape;
  readonly partitions: number;
  /** `partitions` rows of `shape.width` member indexes or `nobody`. */
  readonly rows: Int32Array;
  /** Partitions held, by member index. */
  readonly loads: Uint32Array;

  constructor(roster: Roster, shape: RowShape, partitions: number) {
    this.roster = roster;
    this.shape = shape;
    this.partitions = partitions;
    this.rows = new Int32Array(partitions * shape.width).fill(nobody);
    this.loads = new Uint32Array(roster.numbers.length);
  }

  /**
   * Returns the index in `rows` of the owner's slot in a partition, or -1. With `nobody` it
   * finds an empty slot.
   */
  slotOf(partition: number, owner: number): number {
    const start = partition * this.shape.width;
    for (let slot = start; slot < start + this.shape.width; slot += 1)
      if (this.rows[slot] === owner) return slot;
    return -1;
  }

  /** Returns whether `member` may enter a partition if `leaving` (or `nobody`) leaves it. */
  admits(partition: number, member: number, leaving: number): boolean {
    const { zones } = this.roster;
    const { width, perZoneMax } = this.shape;
    const zone = zones[member];
    let inZone = 0;
    for (let slot = partition * width; slot < (partition + 1) * width; slot += 1) {
      const owner = this.rows[slot]!;
      if (owner === member) return false;
      if (owner !== nobody && owner !== leaving && zones[owner] === zone) inZone += 1;
    }
    return inZone < perZoneMax;
  }

  /** Puts a member (or `nobody`) into a slot, replacing its owner. */
  put(slot: number, member: number): void {
    const before = this.rows[slot]!;
    if (before !== nobody) this.loads[before]! -= 1;
    if (member !== nobody) this.loads[member]! += 1;
    this.rows[slot] = member;
  }
}
