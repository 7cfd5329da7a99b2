/**
 * Where members are reached. Addresses travel with views, but no vote decides them: a member that has moved may be needed for the
 * majority that would vote. Each address has a count of moves instead, and the address with the higher count wins (rule *Addresses*).
 */
import type { View, ViewMember } from './view.js';

export type MemberAddress = Pick<ViewMember, 'number' | 'address' | 'moves'>;

/** Returns the addresses of the members that have moved, to be sent to other members. */
export function movedAddresses({ members }: View): MemberAddress[] {
  return members
    .filter(({ moves }) => moves > 0)
    .map(({ number, address, moves }) => ({ number, address, moves }));
}

/** Adopts the addresses that are newer. Returns the same view object if none is. */
export function withAddresses(view: View, told: readonly MemberAddress[]): View {
  const members = view.members.map((member) => {
    const newer = told.find(({ number, moves }) => number === member.number && moves > member.moves);
    return newer === undefined ? member : { ...member, address: newer.address, moves: newer.moves };
  });
  return members.every((member, index) => member === view.members[index]) ? view : { ...view, members };
}

/**
 * Returns the address that a member announces after hearing what others believe it to be. The member knows
 * best where it is, so it outbids any other address.
 */
export function defendedAddress(own: MemberAddress, told: MemberAddress): MemberAddress {
  if (told.address === own.address) return told;
  return told.moves < own.moves ? own : { ...own, moves: told.moves + 1 };
}

/** @param addresses the new addresses, by member id */
export function withMoves(view: View, addresses: ReadonlyMap<string, string>): View {
  const moved = view.members.flatMap(({ id, number, address: before, moves }) => {
    const address = addresses.get(id) ?? before;
    return address === before ? [] : [{ number, address, moves: moves + 1 }];
  });
  return withAddresses(view, moved);
}
