import type { KvClient, KvClientOptions } from '@kv/client';

import { value } from './application.js';
import type { Condition, SceneParts } from './condition.js';

/** `count` values of `bytes` each cross a line of `mbits` a second. */
interface Transfer {
  readonly mbits: number;
  readonly bytes: number;
  readonly count?: number;
}

type BulkCall = (client: KvClient, entries: [string, string][]) => Promise<unknown[]>;

const getAll: BulkCall = (client, entries) => client.getMany(entries.map(([key]) => key));
const putAll: BulkCall = (client, entries) => client.putMany(entries, { previous: false });

/** At this level a put has an upper bound for its timestamp, which a slow line can miss. */
const quorum = { consistency: 'quorum' } as const;

/** A client in an office reaches healthy nodes over a slow line. */
export const slowLineConditions: Readonly<Record<string, Condition>> = {
  'slow-get': downloads({ mbits: 20, bytes: 1_000_000 }),
  'slow-get-hedged': downloads({ mbits: 20, bytes: 1_000_000 }, { coordinating: false }),
  'slow-get-8mb': downloads({ mbits: 20, bytes: 8_000_000 }),
  // The value takes more than half of the timeout, so a second copy would come too late.
  'slow-get-2mbit': {
    ...downloads({ mbits: 2, bytes: 800_000 }, { routing: false }, 5),
    figuresMax: { 'large-get ms': 3_500 },
  },
  'slow-get-many': bulk({ mbits: 10, bytes: 20_000, count: 600 }, getAll),
  'slow-get-many-500kb': bulk({ mbits: 20, bytes: 500_000, count: 40 }, getAll),
  'slow-put-many': bulk({ mbits: 10, bytes: 20_000, count: 600 }, putAll),
  'slow-put-many-900b': bulk({ mbits: 5, bytes: 900, count: 4_000 }, putAll),
  'slow-put-many-100kb': bulk({ mbits: 5, bytes: 100_000, count: 100 }, putAll),
  // The first values take most of the timeout, so those that wait behind them need an excuse.
  'slow-put-many-1mbit': bulk({ mbits: 1, bytes: 100_000, count: 40 }, putAll),
  'slow-put-many-1mb': bulk({ mbits: 5, bytes: 1_000_000, count: 20 }, putAll, { routing: false }),
  // Each value is sent twice, and more than one at a time would not arrive within its bound.
  'slow-put-many-1mb-quorum': {
    ...bulk({ mbits: 5, bytes: 1_000_000, count: 20 }, putAll, { ...quorum, routing: false }),
    figuresMax: { 'work ms': 68_000 },
  },
  // The client has to learn that these puts have arrived, or it would send no further ones meanwhile.
  'put-many-slow-disks': {
    ...bulk({ mbits: 10_000, bytes: 20_000, count: 600 }, putAll),
    figuresMax: { 'work ms': 12_000 },
    prepare({ cluster }) {
      for (const { disk } of cluster.machines) disk.trouble.syncDelayMs = 200;
      return Promise.resolve();
    },
  },
  'slow-put': { variants: ['lan'], figuresMax: { 'large-put ms': 625 }, begin: upload },
  // The first attempt comes too late, so the value is sent twice.
  'slow-put-quorum': {
    variants: ['lan'],
    figuresMax: { 'large-put ms': 1_250 },
    begin: (parts) => upload(parts, quorum),
  },
  'slow-put-frozen': {
    variants: ['lan/home', 'lan/other', 'lan/near'],
    figuresMax: { 'large-put ms': 2_000 },
    async begin(parts) {
      await upload(parts);
      await parts.cluster.world.sleep(2_000 + 1_200 * parts.cluster.newRandom().float());
      parts.node.pause(60_000);
    },
  },
};

/** A large value is read now and then, and small ones all the time. */
function downloads(transfer: Transfer, options?: KvClientOptions, smallPerSecond = 50): Condition {
  return {
    variants: ['lan'],
    figuresMax: { 'large-get ms': 1.1 * lineMsOf(transfer), 'small-get ms': 10 },
    async begin(parts) {
      const { cluster, client, load } = parts;
      await client.put('catalogue', 'v'.repeat(transfer.bytes));
      const reader = await connectOffice(parts, transfer, options);
      load.add('small-get', smallPerSecond, () => reader.get('small'));
      load.repeat(async () => {
        await cluster.world.sleep(1_000);
        await load.measure('large-get', () => reader.get('catalogue'));
      });
    },
  };
}

function bulk(transfer: Transfer, call: BulkCall, options?: KvClientOptions): Condition {
  return {
    variants: ['lan'],
    duringMs: 1_000,
    figuresMax: { 'work ms': 1.5 * lineMsOf(transfer) },
    async begin(parts) {
      const stored = 'v'.repeat(transfer.bytes);
      const entryOf = (_: unknown, index: number): [string, string] => [`bulk:${index}`, stored];
      const entries = Array.from({ length: transfer.count! }, entryOf);
      if (call === getAll) await putAll(parts.cluster.connect('near'), entries);
      const client = await connectOffice(parts, transfer, options);
      await parts.load.measure('work', () => call(client, entries));
    },
  };
}

/** Each put of 700 kB travels for 560 ms, and a small put of its key follows. */
async function upload(parts: SceneParts, options?: KvClientOptions): Promise<void> {
  const writer = await connectOffice(parts, { mbits: 10, bytes: 700_000 }, options);
  const image = 'v'.repeat(700_000);
  parts.load.repeat(async () => {
    await parts.load.measure('large-put', () => writer.put('image', image, { previous: false }));
    await parts.load.measure('small-put', () => writer.put('image', value, { previous: false }));
  });
}

/** The client has read only small values so far, so it knows nothing of its line. */
async function connectOffice(
  { cluster }: SceneParts,
  { mbits }: Transfer,
  options?: KvClientOptions,
): Promise<KvClient> {
  cluster.network.shareLine('office', mbits);
  const client = cluster.connect('office', options);
  await client.put('small', value);
  for (let count = 0; count < 300; count += 1) await client.get('small');
  return client;
}

function lineMsOf({ mbits, bytes, count = 1 }: Transfer): number {
  return (count * bytes * 8) / mbits / 1_000;
}
