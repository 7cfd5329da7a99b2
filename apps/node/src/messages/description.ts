import { DescribeResponse, encodeDirectly, type PartitionOwners } from '@kv/proto';

const encodedOwners = new WeakMap<readonly PartitionOwners[], Buffer>();

/**
 * Encodes the list of partitions only once, because it is nearly all of a description and every new client asks for it. A decoder
 * merges the two messages.
 */
export function encodeDescription(description: DescribeResponse): Buffer {
  const { partitions } = description;
  let owners = encodedOwners.get(partitions);
  if (owners === undefined) {
    owners = encodeDirectly(DescribeResponse, DescribeResponse.create({ partitions }));
    // The encoder's result is a view of a larger buffer, which the cache must not keep alive.
    encodedOwners.set(partitions, Buffer.from(owners));
  }
  return Buffer.concat([encodeDirectly(DescribeResponse, { ...description, partitions: [] }), owners]);
}
