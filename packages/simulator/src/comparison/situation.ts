import { createSeededRandom, type SeededRandom } from '@kv/testing';

import type { Condition } from '../scenes/condition.js';
import { clusterPause, slowClientLine, slowNodeLink } from '../scenes/delay-conditions.js';
import { faultConditions } from '../scenes/fault-conditions.js';
import { type Layout, type Zone, zones } from '../scenes/scene-cluster.js';
import { layouts } from '../scenes/scenes.js';
import { slowLineConditions } from '../scenes/slow-line-conditions.js';
import { zoneConditions } from '../scenes/zone-conditions.js';
import { type CallName, calls, isBulk } from './calls.js';
import { failovers } from './failovers.js';
import { type SharedKeyLoad, sharedKeyLoads } from './shared-keys.js';

/** An ordinary application on an ordinary cluster, under at most one condition. */
export interface Situation {
  readonly seed: number;
  readonly layoutName: string;
  readonly layout: Layout;
  /** Each sync takes this much longer on all disks. */
  readonly syncMs: number;
  /** Whether the client has the option `zone`. */
  readonly hasZone: boolean;
  /** Both clients get this level, so that a change of the default is not taken for a regression. */
  readonly consistency: 'linearizable' | 'quorum';
  readonly valueBytes: number;
  readonly keyCount: number;
  readonly rates: readonly { readonly call: CallName; readonly perSecond: number }[];
  /** Whether the client also makes small gets, puts, increments and transactions, and keeps a watch. */
  readonly hasSmallCalls: boolean;
  readonly sharedKeys: SharedKeyLoad | undefined;
  readonly conditionName: string;
  readonly condition: Condition;
  /** The zone of the affected node. The client stands in `near`. */
  readonly zone: Zone;
}

type NamedCondition = readonly [name: string, condition: Condition];

const distances: Readonly<Record<string, Layout>> = {
  lan: layouts.lan,
  'one-zone': { ...layouts.zones, isOneZone: true },
  zones: layouts.zones,
  regions: layouts.regions,
  continents: { ...layouts.regions, roundTripsMs: { home: { other: 130, near: 130 }, other: { near: 130 } } },
};

/** A healthy cluster carries far more. These limits keep a situation cheap to simulate. */
const storedBytesMax = 4_000_000;
const keysPerSecondMax = 100;
/** With fewer calls, a phase would often have none. */
const perSecondMin = 0.5;

/**
 * The first lasts too long to be repeated. The second looks for the symbol `unknown`, which each checkout
 * defines anew, so only today's client could fail there.
 */
const unsuitable = ['zone-stays-down', 'longer-client-links'];
const faults = Object.entries({ ...faultConditions, ...zoneConditions }).filter(
  ([name]) => !unsuitable.includes(name),
);
/** Every cluster meets these faults, so they are drawn far more often than the others. */
const restarts = faults.filter(([name]) => ['killed', 'rolling-restart'].includes(name));

export function drawSituation(seed: number): Situation {
  const random = createSeededRandom(seed);
  const [layoutName, ofThree] = random.pick(Object.entries(distances));
  const layout = { ...ofThree, nodes: random.pick([3, 3, 3, 3, 6, 9]) };
  const syncMs = random.pick([0, 2, 10, 40]);
  const hasZone = random.below(4) > 0 && layout.knowsZones;
  const valueBytes = random.pick([100, 1_000, 10_000, 30_000, 100_000, 300_000, 1_000_000]);
  const keyCount = Math.min(random.pick([30, 100, 300]), Math.floor(storedBytesMax / valueBytes));
  const drawCall = (): CallName => random.pick(Object.keys(calls) as CallName[]);
  const chosen = [...new Set(Array.from({ length: random.pick([1, 2, 3]) }, drawCall))];
  const bytesPerSecond = random.pick([500_000, 1_000_000, 2_000_000]);
  const keysPerSecond = Math.min(keysPerSecondMax, bytesPerSecond / valueBytes) / chosen.length;
  const rates = chosen.map((call) => {
    const perSecond = Math.max(perSecondMin, keysPerSecond / (isBulk(call) ? keyCount : 1));
    return { call, perSecond: Number(perSecond.toPrecision(2)) };
  });
  const hasSmallCalls = random.below(3) > 0;
  // The node in the client's own zone matters most to the client.
  const zone = random.pick([...zones, 'near'] as const);
  // This draw comes last, so that a new condition of the scenes changes nothing else.
  const [conditionName, condition] = drawCondition(random);
  const sharedKeys = drawSharedKeys(seed);
  const consistency = seed % 2 === 1 ? 'linearizable' : 'quorum';
  const load = { consistency, valueBytes, keyCount, rates, hasSmallCalls, sharedKeys } as const;
  return { seed, layoutName, layout, syncMs, hasZone, ...load, conditionName, condition, zone };
}

/** Every second seed has such a load. Its generator is a separate one, so that a new load changes nothing else. */
function drawSharedKeys(seed: number): SharedKeyLoad | undefined {
  const random = createSeededRandom(-seed);
  return random.below(2) === 0 ? random.pick(Object.keys(sharedKeyLoads) as SharedKeyLoad[]) : undefined;
}

function drawCondition(random: SeededRandom): NamedCondition {
  const [nodeMbits, clientMbits] = [random.pick([1, 1, 2, 5, 10]), random.pick([2, 5, 10, 20])];
  const pauseSeconds = random.pick([2, 3, 4, 6]);
  const pause: NamedCondition = [`cluster-pause-${pauseSeconds}s`, clusterPause(pauseSeconds * 1_000)];
  const groups: readonly (readonly NamedCondition[])[] = [
    Object.entries(slowLineConditions),
    faults,
    faults,
    restarts,
    [['failovers', failovers]],
    [['failovers', failovers]],
    [[`slow-client-line-${clientMbits}mbit`, slowClientLine(clientMbits)]],
    [[`slow-node-link-${nodeMbits}mbit`, slowNodeLink(nodeMbits)]],
    [[`slow-node-link-outbound-${nodeMbits}mbit`, slowNodeLink(nodeMbits, { isOutboundOnly: true })]],
    [pause],
  ];
  return random.below(20) === 0 ? ['healthy', { variants: [] }] : random.pick(random.pick(groups));
}

export function describeSituation(situation: Situation): string {
  const { conditionName, layoutName, zone, syncMs, hasZone, valueBytes, keyCount, rates } = situation;
  const size = valueBytes < 1_000 ? `${valueBytes} B` : `${valueBytes / 1_000} kB`;
  return [
    `${conditionName}/${layoutName}/${zone}`,
    `${situation.layout.nodes} nodes`,
    `syncs +${syncMs} ms`,
    hasZone ? 'client with zone' : 'client without zone',
    situation.consistency,
    ...rates.map(
      ({ call, perSecond }) => `${call} of ${isBulk(call) ? `${keyCount} x ` : ''}${size} at ${perSecond}/s`,
    ),
    ...(situation.hasSmallCalls ? ['small calls'] : []),
    ...(situation.sharedKeys === undefined ? [] : [situation.sharedKeys]),
  ].join(', ');
}
