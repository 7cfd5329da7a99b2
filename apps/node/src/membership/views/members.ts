import { type Heartbeats, isStandby, roleOf, type View } from '@kv/membership';

export type MemberLiveness = 'up' | 'down';

/** One member as this node sees it. */
export interface Member {
  readonly id: string;
  /** The member's number, which is never reused. It forms the upper 16 bits of the node in the versions that the member issues. */
  readonly number: number;
  readonly address: string;
  readonly zone: string;
  readonly state: MemberLiveness;
  /** The role is undefined for an ordinary member. */
  readonly role?: 'joining' | 'leaving' | 'waiting' | 'standby' | undefined;
  /** The partitions that the member has yet to merge in the running change. */
  readonly partitionsLeft?: number | undefined;
}

interface Sight {
  readonly self: number;
  /** This node's own address. */
  readonly address: string;
  readonly heartbeats: Heartbeats;
  stateOf(member: number): MemberLiveness;
}

export function membersOf(view: View, sight: Sight): Member[] {
  return view.members.map(({ id, number, address, zone }) => {
    const heartbeat = sight.heartbeats.get(number);
    const role = isStandby(view, number) ? 'standby' : roleOf(view, number);
    return {
      id,
      number,
      address: address || sight.address,
      zone: zone || (heartbeat?.zone ?? ''),
      state: number === sight.self ? 'up' : sight.stateOf(number),
      role: role === 'active' ? undefined : role,
      partitionsLeft: view.next && heartbeat?.partitionsLeft,
    };
  });
}
