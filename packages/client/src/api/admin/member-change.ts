import { checkNames, namesOf } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { ChangeRequest, type ChangeResponse } from '@kv/proto';

/**
 * A change of members. Give one of `add`, `remove`, `replicationFactor`, `recover` and `rebalance`. `add` with `remove` replaces
 * one member, and `remove` may come with a lower `replicationFactor`.
 */
export interface MemberChange {
  /** The member to add. It gets its partitions once a node with an empty data directory runs under this id and address. */
  readonly add?: {
    readonly id: string;
    readonly address: string;
    readonly zone?: string;
    readonly weight?: number;
  };
  /** The ids of the members to remove. */
  readonly remove?: readonly string[];
  readonly replicationFactor?: number;
  /** Recovers from the permanent loss of a majority. `remove` has to name the members that a dry run reported as lost. */
  readonly recover?: boolean;
  /** Moves scattered partitions into few replica sets. Nothing changes if the sets are few already. */
  readonly rebalance?: boolean;
  /** Previews which data would move, and changes nothing. */
  readonly dryRun?: boolean;
}

/** What a change moves. The fields are explained in `kv/v1/change.proto`. */
export type ChangePlan = Readonly<ChangeResponse>;

const newcomerNames = namesOf<NonNullable<MemberChange['add']>>({
  id: true,
  address: true,
  zone: true,
  weight: true,
});

export function changeRequestOf({
  remove = [],
  replicationFactor = 0,
  ...rest
}: MemberChange): ChangeRequest {
  if (rest.add) checkNames(rest.add, newcomerNames);
  if (!Array.isArray(remove)) throw new TypeError('remove must be an array of ids');
  if (replicationFactor !== replicationFactor >>> 0)
    throw new KvError(
      'invalid-argument',
      `replicationFactor must be a whole number, it is ${replicationFactor}`,
    );
  return ChangeRequest.create({ ...rest, replicationFactor, remove: remove as string[] });
}
