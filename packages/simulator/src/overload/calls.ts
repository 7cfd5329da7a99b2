/** The calls that the profiles of overload make. */
import type { KvClient, WriteOptions } from '@kv/client';

export interface CallInput {
  readonly client: KvClient;
  /** A key that no other call uses, which is also the first of `keys`. */
  readonly key: string;
  readonly keys: readonly string[];
  readonly value: string;
  /** The options of a plain put or delete. */
  readonly writeOptions: Pick<WriteOptions, 'consistency'>;
  /** One of a few keys that held `value` before the run. */
  readonly storedKey: string;
  /** Is called each time that the function of a transaction or an update runs. */
  readonly onRun: () => void;
}

interface LoadCall {
  /** The number of new keys that hold the value once the call has succeeded. */
  readonly keys: number;
  /** The numbers in flight that keep three nodes busy with small values, on a local network and with a round trip of 100 ms. */
  readonly saturating: readonly [local: number, wide: number];
  /** Whether its values may have any size up to the limit. */
  readonly takesAnySize?: true;
  readonly send: (input: CallInput) => Promise<unknown>;
}

export const calls = {
  put: {
    keys: 1,
    saturating: [128, 600],
    takesAnySize: true,
    send: ({ client, key, value, writeOptions }) => client.put(key, value, writeOptions),
  },
  get: {
    keys: 0,
    saturating: [128, 600],
    takesAnySize: true,
    send: ({ client, storedKey }) => client.get(storedKey),
  },
  increment: { keys: 1, saturating: [48, 200], send: ({ client, key }) => client.increment(key) },
  transaction: {
    keys: 2,
    saturating: [16, 100],
    send: ({ client, key, keys, value, onRun }) =>
      client.transaction(async (tx) => {
        onRun();
        await tx.get(key);
        for (const each of keys) tx.put(each, value);
      }),
  },
  commit: { keys: 2, saturating: [16, 100], send: commitPuts },
  // This commit takes a simulated node as long as the largest one takes a real node.
  'large-commit': { keys: 24, saturating: [3, 8], send: commitPuts },
  delete: {
    keys: 0,
    saturating: [128, 600],
    send: ({ client, key, writeOptions }) => client.delete(key, writeOptions),
  },
  update: {
    keys: 1,
    saturating: [48, 200],
    takesAnySize: true,
    send: ({ client, key, value, onRun }) =>
      client.update(key, () => {
        onRun();
        return value;
      }),
  },
  touch: {
    keys: 0,
    saturating: [16, 16],
    takesAnySize: true,
    send: ({ client, storedKey }) => client.touch(storedKey, { keepTtl: false }),
  },
  range: {
    keys: 0,
    saturating: [8, 24],
    takesAnySize: true,
    send: ({ client, storedKey }) => firstOf(client.entries({ gte: storedKey, limit: 1 })),
  },
  scan: {
    keys: 0,
    saturating: [8, 24],
    takesAnySize: true,
    send: ({ client, storedKey }) => firstOf(client.scan({ prefix: storedKey, limit: 1 })),
  },
  'conditional-put': {
    keys: 1,
    saturating: [48, 200],
    takesAnySize: true,
    send: ({ client, key, value }) => client.put(key, value, { ifAbsent: true }),
  },
  'contended-commit': {
    keys: 0,
    saturating: [4, 1],
    send: ({ client, storedKey, value }) =>
      client.commit({ writes: [storedKey, 'contended'].map((key) => ({ type: 'put', key, value })) }),
  },
} as const satisfies Record<string, LoadCall>;

function commitPuts({ client, keys, value }: CallInput): Promise<unknown> {
  return client.commit({ writes: keys.map((key) => ({ type: 'put', key, value })) });
}

async function firstOf(entries: AsyncIterable<unknown>): Promise<unknown> {
  for await (const entry of entries) return entry;
  throw new Error('a listing has missed a stored key');
}
