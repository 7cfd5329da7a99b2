/** The Redis gateway keeps its messages and subscriptions under this prefix. They expire too soon for any restore, so backups leave them out. */
export const pubsubKeyPrefix = '__kv-redis-pubsub__:';

const prefixBytes = new TextEncoder().encode(pubsubKeyPrefix);

export function isPubsubKey(key: Uint8Array): boolean {
  return prefixBytes.every((byte, index) => key[index] === byte);
}
