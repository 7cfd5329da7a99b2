import { pubsubKeyPrefix } from '@kv/cli-core/pubsub-keys';
import { keyBytesMax } from '@kv/client';

import { databaseCount } from './limits.js';
import { refusal } from './resp/errors.js';
import { bulk } from './resp/reply.js';

/** Without `--key-prefix`, the databases from 1 on lie under this prefix. It is not UTF-8, so no key that is text begins with it. */
const databasesPrefix = bulk('\xffkv-redis-database:');

/** The keys of pub/sub lie under this prefix, whatever `--key-prefix` is. It is text, so that rights can be granted on it. */
export const pubsubPrefix = bulk(pubsubKeyPrefix);

/** Database 0 has all keys of the cluster except these, in ascending order. `behind` is the smallest key above those with the prefix. */
export const reservedRanges = [
  { prefix: pubsubPrefix, behind: bulk('__kv-redis-pubsub__;'), purpose: 'pub/sub' },
  { prefix: databasesPrefix, behind: bulk('\xffkv-redis-database;'), purpose: 'the databases 1 to 15' },
] as const;

export function reservedRangeOf(key: Uint8Array): (typeof reservedRanges)[number] | undefined {
  for (const range of reservedRanges) if (startsWith(key, range.prefix)) return range;
  return undefined;
}

/** One of the databases that SELECT chooses. It is a prefix of the cluster's keys. */
export class Database {
  readonly prefix: Buffer;

  static all(keyPrefix: string | undefined): Database[] {
    return Array.from({ length: databaseCount }, (_, index) => new Database(index, keyPrefix));
  }

  constructor(
    readonly index: number,
    keyPrefix: string | undefined,
  ) {
    if (keyPrefix !== undefined) this.prefix = Buffer.from(`${keyPrefix}${index}:`);
    else this.prefix = index === 0 ? bulk('') : Buffer.concat([databasesPrefix, bulk(`${index}:`)]);
  }

  /** True for database 0 without `--key-prefix`, which has the keys of all applications of the cluster. */
  get isShared(): boolean {
    return this.prefix.length === 0;
  }

  /** Returns the stored key for a client's word. @throws CommandError */
  keyOf(word: Buffer | undefined): Buffer {
    const { prefix, isShared } = this;
    const least = Number(isShared);
    const most = keyBytesMax - prefix.length;
    if (word!.length < least || word!.length > most)
      throw refusal(`a key must have ${least} to ${most} bytes, and this one has ${word!.length}`);
    if (!isShared) return Buffer.concat([prefix, word!]);
    const reserved = reservedRangeOf(word!);
    if (reserved === undefined) return word!;
    throw refusal(`this key begins with the prefix that is reserved for ${reserved.purpose}`);
  }

  has(key: Uint8Array): boolean {
    return this.isShared ? reservedRangeOf(key) === undefined : startsWith(key, this.prefix);
  }

  /** Returns a stored key as clients know it. */
  wordOf(key: Uint8Array): Uint8Array {
    return key.subarray(this.prefix.length);
  }
}

function startsWith(key: Uint8Array, prefix: Buffer): boolean {
  return key[0] === prefix[0] && prefix.equals(key.subarray(0, prefix.length));
}
