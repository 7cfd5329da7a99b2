import type { KvClient } from '@kv/client';
import type { SeededRandom } from '@kv/testing';

import { rareKey } from '../scenes/application.js';

export interface CallParts {
  readonly client: KvClient;
  /** These keys hold `value` from the start. A bulk call reads or writes all of them. */
  readonly keys: readonly string[];
  readonly value: string;
  readonly random: SeededRandom;
}

export const keyPrefix = 'item:';

const singleCalls = {
  get: ({ client, keys, random }) => client.get(random.pick(keys)),
  'get-one': ({ client, keys, random }) => client.get(random.pick(keys), { consistency: 'one' }),
  put: ({ client, keys, value, random }) => client.put(random.pick(keys), value),
  'blind-put': ({ client, value, random }) => client.put(rareKey('row', random), value, { previous: false }),
  'conditional-put': ({ client, value, random }) =>
    client.put(rareKey('order', random), value, { ifAbsent: true }),
  transaction({ client, keys, value, random }) {
    const key = random.pick(keys);
    return client.transaction(async (transaction) => {
      await transaction.get(key);
      transaction.put(key, value);
    });
  },
} satisfies Record<string, (parts: CallParts) => Promise<unknown>>;

const bulkCalls = {
  getMany: ({ client, keys }) => client.getMany(keys),
  async putMany({ client, keys, value }) {
    const entries = keys.map((key) => [key, value] as const);
    await client.putMany(entries, { previous: false });
  },
  async range({ client, keys }) {
    const listed: string[] = [];
    // A range cannot be read at LINEARIZABLE.
    for await (const [key] of client.entries({ prefix: keyPrefix, consistency: 'quorum' })) listed.push(key);
    if (listed.length !== keys.length) throw new Error(`${listed.length} of ${keys.length} keys were listed`);
  },
} satisfies Record<string, (parts: CallParts) => Promise<unknown>>;

/** The kinds of call that a situation draws. */
export const calls = { ...singleCalls, ...bulkCalls };
export type CallName = keyof typeof calls;

export function isBulk(name: CallName): boolean {
  return name in bulkCalls;
}
