import type { Headroom, RefusalCode } from '@kv/storage';

import type { Placement } from '../ports.js';

export interface OwnersHeadroomPorts {
  placement(): Placement;
  /**
   * Returns the headroom that the member last reported. It is undefined if the member does not answer,
   * and then limits no put.
   */
  headroomOf(member: number): Headroom | undefined;
}

/**
 * Keeps a replica with room from storing more than its full co-owners can take (rule *Headroom*).
 *
 * Whatever one replica stores, the others must take later, into their reserves. So between two answers of another owner, puts
 * add no more here than that owner said it could take. Deletes count against puts, so the room that they free is there at once.
 */
export class OwnersHeadroom {
  readonly #ports: OwnersHeadroomPorts;
  /** By how much clients' writes have changed the live records here. */
  #grownBytes = 0;
  /** The value of `#grownBytes` at each member's last answer. */
  readonly #grownAtAnswer = new Map<number, number>();
  /** While `#grownBytes` is below this value, no put is refused. */
  #unlimitedBelow = Infinity;

  constructor(ports: OwnersHeadroomPorts) {
    this.#ports = ports;
  }

  get self(): number {
    return this.#ports.placement().self;
  }

  answered(member: number): void {
    this.#grownAtAnswer.set(member, this.#grownBytes);
    this.#unlimitedBelow = Infinity;
    for (const [each, grownBytes] of this.#grownAtAnswer) {
      const { putBytes = Infinity, missedBytes = Infinity } = this.#ports.headroomOf(each) ?? {};
      this.#unlimitedBelow = Math.min(this.#unlimitedBelow, grownBytes + Math.min(putBytes, missedBytes));
    }
  }

  /** @param bytes negative where records were deleted or have shrunk */
  grown(bytes: number): void {
    this.#grownBytes += bytes;
  }

  /** Returns whether this many more bytes fit on every owner. It is a cheap test for the usual case. */
  isRoomyFor(bytes: number): boolean {
    return this.#grownBytes + bytes < this.#unlimitedBelow;
  }

  /**
   * Refuses a put if too few owners have room for a quorum, or if one has missed as much as it can make up for.
   *
   * @param pendingBytes growth that `grown` has not been told yet
   * @param freed the owners on which the record's commit frees more than it stores. These limit nothing, but no other owner may then be full.
   */
  refusalOf(partition: number, pendingBytes: number, freed: readonly number[] = []): RefusalCode | undefined {
    const placement = this.#ports.placement();
    const owners = placement.owners(partition);
    const deciding = placement.joint?.(partition)?.old ?? owners;
    let full = 0;
    for (const member of owners) {
      const headroom = this.#ports.headroomOf(member);
      const grownAtAnswer = this.#grownAtAnswer.get(member);
      if (headroom === undefined || grownAtAnswer === undefined) continue;
      if (freed.length > 0 && !headroom.isDiskFull) {
        if (freed.includes(member)) continue;
        if (headroom.putBytes === 0) return 'memory-full';
      }
      const addedBytes = this.#grownBytes + pendingBytes - grownAtAnswer;
      if (addedBytes >= headroom.missedBytes) return 'memory-full';
      if (addedBytes >= headroom.putBytes && deciding.includes(member)) full += 1;
      if (2 * full >= deciding.length) return headroom.isDiskFull ? 'disk-full' : 'memory-full';
    }
    return undefined;
  }
}
