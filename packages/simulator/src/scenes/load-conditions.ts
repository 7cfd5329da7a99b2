import { rareKey, value } from './application.js';
import type { Condition, SceneParts } from './condition.js';
import type { Zone } from './scene-cluster.js';

/** A get, or each of the two rounds of a put, usually takes this long in the layout `regions`. */
const farLatencyMs = 72;

/** A put also waits for the sync that is running, so it usually takes a little more than one and a half syncs. */
const slowSyncMs = 40;
const slowDisksLatencyMs = 66;

const noTightFailures = { 'short-tight-get % failed': 0, 'short-tight-put % failed': 0 };

/** Demanding uses of a cluster in which all nodes work. */
export const loadConditions: Readonly<Record<string, Condition>> = {
  'busy-key': { ...busyKey(['near']), variants: ['zones', 'regions'] },
  'busy-key-everywhere': { ...busyKey(['home', 'other', 'near']), variants: ['regions'] },
  // The store may refuse operations here. The checker `overload` judges that.
  overload: {
    variants: ['zones'],
    isOnlyShown: true,
    cpuCostFactor: 3,
    duringMs: 3_000,
    begin: burst,
    end: () => undefined,
  },
  'large-values': {
    variants: ['zones'],
    cpuCostFactor: 1,
    prepare: ({ cluster }) => cluster.connect('near').put('image', 'v'.repeat(1_000_000)),
    begin: ({ load, client }) => load.add('large-get', 2, () => client.getMany(['image', 'image', 'image'])),
  },
  'tight-timeout': {
    variants: ['regions'],
    begin: (parts) => addTightOperations(parts, { getMs: farLatencyMs, putMs: 2 * farLatencyMs }),
    figuresMax: noTightFailures,
  },
  'tight-timeout-slow-disks': {
    variants: ['zones'],
    begin(parts) {
      for (const { disk } of parts.cluster.machines) disk.trouble.syncDelayMs = slowSyncMs;
      addTightOperations(parts, { getMs: slowDisksLatencyMs, putMs: slowDisksLatencyMs });
    },
    // About one put in ten needs longer than this timeout, even if its attempt is never given up.
    figuresMax: { ...noTightFailures, 'short-tight-put % failed': 30 },
  },
  'get-after-increment': {
    variants: ['regions'],
    begin: ({ load, client }) =>
      load.repeat(async () => {
        await client.increment('visits');
        await load.measure('get-after-increment', () => client.get('visits'));
      }),
    figuresMax: { 'get-after-increment ms': 1.25 * farLatencyMs },
  },
};

function busyKey(writerZones: readonly Zone[]): Omit<Condition, 'variants'> {
  return {
    duringMs: 10_000,
    readsNearby: true,
    begin({ cluster, load, client }) {
      for (const zone of writerZones) {
        const writer = zone === 'near' ? client : cluster.connect(zone);
        load.add(`busy-put-${zone}`, 100, () => writer.put('last-visit', value));
        load.add(`busy-get-${zone}`, 100, () => writer.get('last-visit'));
      }
    },
  };
}

function burst({ cluster, load }: SceneParts): void {
  const client = cluster.connect('near');
  const random = cluster.newRandom();
  const get = (): Promise<void> => load.measure('burst', () => client.get(rareKey('row', random)));
  for (let caller = 0; caller < 500; caller += 1) load.repeat(get, () => load.phase !== 'after');
}

/** The timeout has room for one attempt, but not for two. */
function addTightOperations({ load, client }: SceneParts, usual: Record<'getMs' | 'putMs', number>): void {
  const ofGet = { timeoutMs: 1.5 * usual.getMs };
  const ofPut = { timeoutMs: 1.5 * usual.putMs };
  load.add('short-tight-get', 5, (random) => client.get(rareKey('row', random), ofGet));
  load.add('short-tight-put', 5, (random) => client.put(rareKey('row', random), value, ofPut));
}
