import { KvError } from '@kv/errors';
import { ChangeRequest, type ChangeResponse } from '@kv/proto';

/** One of: `add`; `remove`; both, which replaces one member; `replicationFactor`, a lower one also beside `remove`; `recover`; `rebalance`. */
export interface MemberChange {
  /** It gets its partitions once a node with an empty directory runs under that id and address. */
  readonly add?: {
    readonly id: string;
    readonly address: string;
    readonly zone?: string;
    readonly weight?: number;
  };
  /** Ids. */
  readonly remove?: readonly string[];
  readonly replicationFactor?: number;
  /** Goes on without a majority that is lost for good. `remove` has to name the members that a dry run called lost. */
  readonly recover?: boolean;
  /** Moves scattered partitions into few replica sets. Nothing changes if the sets are few already. */
  readonly rebalance?: boolean;
  /** Only says what would move. */
  readonly dryRun?: boolean;
}

/** What a change moves. The fields are explained in `kv/v1/change.proto`. */
export type ChangePlan = Readonly<ChangeResponse>;

export function changeRequestOf({
  remove = [],
  replicationFactor = 0,
  ...rest
}: MemberChange): ChangeRequest {
  if (!Array.isArray(remove)) throw new TypeError('remove must be an array of ids');
  if (replicationFactor !== replicationFactor >>> 0)
    throw new KvError(
      'invalid-argument',
      `replicationFactor must be a whole number, it is ${replicationFactor}`,
    );
  return ChangeRequest.create({ ...rest, replicationFactor, remove: remove as string[] });
}
