import type { NodeStatus } from '@kv/client';

import type { Condition, SceneParts, Variant } from './condition.js';

const bulkKeys = 4_000;
const bulkValue = 'v'.repeat(2_000);

export interface Work {
  readonly prepare: NonNullable<Condition['prepare']>;
  readonly run: (parts: SceneParts) => Promise<unknown>;
}

const catchUp: Work = {
  prepare: (parts) => parts.node.kill().then(() => fill(parts)),
  run: comeBack,
};
export const rebuild: Work = {
  prepare: (parts) => parts.node.loseDisk({ hasSameFlags: true }).then(() => fill(parts)),
  run: comeBack,
};
const join: Work = { prepare: fill, run: addNode };
export const exportAll: Work = { prepare: fill, run: readExport };

/** Background work in a cluster that holds 8 MB. */
export const workConditions: Readonly<Record<string, Condition>> = {
  'catch-up': beside(catchUp, ['zones/home', 'regions/near']),
  'catch-up-10mbit': { ...beside(catchUp, ['regions/near'], 10), duringMs: 13_000 },
  rebuild: beside(rebuild, ['zones/near']),
  'rebuild-10mbit': beside(rebuild, ['regions/near'], 10),
  join: beside(join, ['zones', 'regions']),
  export: beside(exportAll, ['zones']),
  'export-10mbit': beside(exportAll, ['regions'], 10),
};

/** The work is measured too, because slowing it down would improve all other figures. */
export function beside(
  { prepare, run }: Work,
  variants: readonly Variant[],
  mbitPerSecond = Infinity,
): Condition {
  return {
    variants,
    partitions: 256,
    prepare,
    begin(parts) {
      parts.cluster.network.uplinks.limit('near', mbitPerSecond);
      void parts.load.measure('work', () => run(parts));
    },
  };
}

async function fill({ cluster }: Pick<SceneParts, 'cluster'>): Promise<void> {
  const entries = Array.from({ length: bulkKeys }, (_, index) => [`bulk:${index}`, bulkValue] as const);
  await cluster.connect('other', { timeoutMs: 60_000 }).putMany(entries);
  await cluster.world.sleep(6_000);
}

async function comeBack({ cluster, node }: SceneParts): Promise<void> {
  await cluster.start(node);
  const observer = cluster.connect('near');
  // With more nodes than copies, the hash decides how many keys a node owns.
  const keysMin = cluster.layout.nodes > 3 ? bulkKeys / 3 : bulkKeys;
  const isWhole = ({ keys, merging }: NodeStatus): boolean => keys >= keysMin && merging === undefined;
  while (!isWhole(await observer.status(node.host))) await cluster.world.sleep(250);
}

async function addNode({ cluster }: SceneParts): Promise<void> {
  const newcomer = cluster.createMachine('new', 'near');
  newcomer.join();
  await cluster.start(newcomer);
  const observer = cluster.connect('home');
  do await cluster.world.sleep(500);
  while ((await observer.describe()).isChanging);
}

async function readExport({ cluster }: SceneParts): Promise<void> {
  let keys = 0;
  for await (const { entries } of cluster.connect('near').export({ timeoutMs: 30_000 }))
    keys += entries.length;
  if (keys < bulkKeys) throw new Error(`the export has only ${keys} of ${bulkKeys} keys`);
}
