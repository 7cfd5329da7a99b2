/**
 * A member moves when it is started with a new `--advertise`.
 * With a new `--peers` beside it the whole cluster moves (rule *Addresses*).
 */
import { memberNamed, roleOf, type View, withMoves } from '@kv/membership';
import type { DescribeResponse } from '@kv/proto';

import { refuseWildcard } from '../../configuration/wildcard.js';
import { StartFailure } from '../../errors.js';
import type { NodeOptions } from '../../options.js';

export interface MovePorts {
  /** Resolves to undefined if no member of any cluster answers at the address. */
  readonly describeAt: (address: string) => Promise<DescribeResponse | undefined>;
}

/**
 * @returns the view with the addresses from this node's options, or the same object if the node has not moved
 * @throws StartFailure
 */
export async function movedView(
  { advertise, peers = [] }: NodeOptions,
  { view, id, clusterId }: { readonly view: View; readonly id: string; readonly clusterId: string },
  { describeAt }: MovePorts,
): Promise<View> {
  const own = memberNamed(view, id);
  if (own === undefined || advertise === undefined || [advertise, ''].includes(own.address)) return view;
  refuseWildcard('--advertise', advertise);
  // A list that has the old address is the one from before the move, and says nothing new.
  const list = peers.some((peer) => peer.id === id && peer.address === advertise) ? peers : [];
  for (const { address } of list) refuseWildcard('--peers', address);
  const moved = withMoves(
    view,
    new Map([...list.map((peer) => [peer.id, peer.address] as const), [id, advertise]]),
  );
  refuseSharedAddress(moved);
  const movesAll =
    list.length > 0 && list.every((peer) => memberNamed(view, peer.id)?.address !== peer.address);
  // The original of a copied cluster may still run at the old addresses, and the two must never meet.
  if (movesAll) refuseUnlisted(view, moved);
  // The call carries the cluster secret, and the address of a member that waits may be one that `kv node add` only named.
  else if (roleOf(view, own.number) !== 'waiting')
    refuseRunning({ id, clusterId, address: own.address }, await describeAt(own.address));
  return moved;
}

export function rivalMessage(id: string, address: string): string {
  return `${id} still answers at ${address}: a node runs only once, so stop that process first, or start this one with another id and an empty data directory`;
}

function refuseSharedAddress({ members }: View): void {
  for (const { id, address } of members) {
    const first = members.find((member) => member.address === address)!;
    if (first.id !== id)
      throw new StartFailure(
        'usage',
        `--advertise: ${first.id} and ${id} would both be at ${address}: choose another address, or give the new addresses of both in --peers`,
      );
  }
}

/** Refuses a move of the cluster that leaves a member out. A waiting member is exempt, because it may never have been started. */
function refuseUnlisted(view: View, moved: View): void {
  const unlisted = view.members.filter(
    (member, index) => member === moved.members[index] && roleOf(view, member.number) !== 'waiting',
  );
  if (unlisted.length === 0) return;
  throw new StartFailure(
    'usage',
    `--peers: expected a new address for every node, and got none for ${unlisted.map(({ id }) => id).join(', ')}; to move this node alone, leave --peers out`,
  );
}

/** Refuses the move if this member still runs at its old address. Another member that has moved there names the address as its own. */
function refuseRunning(
  { id, clusterId, address }: { readonly id: string; readonly clusterId: string; readonly address: string },
  answer: DescribeResponse | undefined,
): void {
  if (answer?.clusterId !== clusterId) return;
  if (answer.members.some((member) => member.id !== id && member.address === address)) return;
  throw new StartFailure('data-directory', `--advertise: ${rivalMessage(id, address)}`);
}
