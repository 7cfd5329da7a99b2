import { rareKey, value } from './application.js';
import { type Condition, everyLayout, onsetMs, type SceneParts } from './condition.js';
import { stall } from './fault-conditions.js';
import { beside, exportAll, rebuild, type Work } from './work-conditions.js';

const calm = { variants: everyLayout, isCalm: true, duringMs: 3_000 };
/** These scenes are shorter, because a busy cluster is costly to simulate. */
const busy = { ...calm, cpuCostFactor: 1, duringMs: 1_000 };

/** Other traffic on the way adds this share to the delay of a link, on average. */
const jitterShare = 0.4;
const jitterChangesAfterMs = 10;

/** Ordinary days, on which nothing is broken. */
export const calmConditions: Readonly<Record<string, Condition>> = {
  healthy: {
    ...calm,
    variants: [...everyLayout, 'nine'],
    duringMs: 7_000,
    hasTimeBounds: true,
    readsNearby: true,
  },
  'calm-blocked-80ms': { ...calm, begin: (parts) => blockEventLoop(parts, 80) },
  'calm-blocked-160ms': { ...calm, duringMs: 7_000, begin: (parts) => blockEventLoop(parts, 160) },
  'calm-import': { ...busy, begin: startImport },
  'calm-burst': { ...busy, begin: sendBurst },
  'calm-4mb-values': { ...busy, hasLargeValues: true, begin: writeLargeValues },
  // One transfer of the value takes 80 ms.
  'calm-idle-download': {
    ...calm,
    variants: ['lan'],
    figuresMax: { 'idle-get ms': 120 },
    begin: downloadNowAndThen,
  },
  'calm-pauses': { ...calm, begin: collectGarbage },
  'calm-jitter-export': withJitter(exportAll),
  'calm-jitter-rebuild': withJitter(rebuild),
};

function blockEventLoop(parts: SceneParts, turnMs: number): void {
  stall(parts.cluster.processesByClient.get(parts.client)!, { stallMs: turnMs, runMs: 0.1 }, parts);
}

function collectGarbage(parts: SceneParts): void {
  for (const { process } of parts.cluster.machines) stall(process!, { stallMs: 30, runMs: 400 }, parts);
}

/** Ten clients each keep 50 puts in flight, for two seconds. */
async function startImport({ cluster, load }: SceneParts): Promise<void> {
  await cluster.world.sleep(onsetMs - 1_000);
  const random = cluster.newRandom();
  for (let count = 0; count < 10; count += 1) {
    const importer = cluster.connect('near');
    const put = (): Promise<void> =>
      load.measure('import', () => importer.put(rareKey('row', random), value));
    for (let caller = 0; caller < 50; caller += 1) load.repeat(put);
  }
}

/** The nodes need over two seconds for these puts. A burst is promised success only within three quarters of its timeout. */
function sendBurst({ cluster, load }: SceneParts): void {
  const client = cluster.connect('near');
  const put = (_: unknown, index: number): Promise<unknown> => client.put(`row:${index}`, value);
  void load.measure('work', () => Promise.all(Array.from({ length: 1_600 }, put)));
}

function writeLargeValues({ cluster, load }: SceneParts): void {
  const client = cluster.connect('near');
  const image = 'v'.repeat(4_000_000);
  load.repeat(async () => {
    await load.measure('large-put', () => client.put('image', image));
    await cluster.world.sleep(500);
  });
}

/** A client outside the nodes' zones, on a line of 20 Mbit/s, reads 200 kB after each idle time. */
async function downloadNowAndThen({ cluster, client, load }: SceneParts): Promise<void> {
  const reader = cluster.connect('office');
  cluster.network.shareLine('office', 20);
  await client.put('catalogue', 'v'.repeat(200_000));
  for (let round = 0; round < 3; round += 1) await reader.has('catalogue');
  load.repeat(async () => {
    await cluster.world.sleep(onsetMs);
    await load.measure('idle-get', () => reader.get('catalogue'));
  });
}

/** The zones are far apart in every layout, and the delay of each direction keeps changing. */
function withJitter(work: Work): Condition {
  const condition = beside(work, everyLayout);
  return {
    ...condition,
    ...calm,
    roundTripMsMin: 20,
    begin(parts) {
      const { cluster, load } = parts;
      const random = cluster.newRandom();
      condition.begin?.(parts);
      const links = cluster.links.filter(({ distanceMs }) => distanceMs > 0);
      load.repeat(() => {
        for (const link of links) link.slowMs = -jitterShare * link.distanceMs * Math.log(1 - random.float());
        return cluster.world.sleep(jitterChangesAfterMs);
      });
    },
  };
}
