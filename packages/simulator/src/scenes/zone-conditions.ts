import type { Machine } from '../machines/machine.js';
import { type Condition, onsetMs, type SceneParts } from './condition.js';

const duringMs = 4_000;
const cutId = 1;

/** All nodes in the zone of the affected node fail together. GUARANTEES gives no bounds of time for that. */
export const zoneConditions: Readonly<Record<string, Condition>> = {
  'zone-down': { variants: ['nine/any'], duringMs, begin: cutPower, end: restorePower },
  'zone-frozen': {
    variants: ['nine/any'],
    duringMs,
    begin: (parts) => machinesOfZone(parts).forEach((machine) => machine.pause(onsetMs + duringMs)),
    end: () => undefined,
  },
  // The application would be cut off together with its own zone.
  'zone-cut': {
    variants: ['nine/home', 'nine/other'],
    duringMs,
    begin({ cluster, node }) {
      const mend = cluster.network.cutOff(node.zone!, cutId);
      void cluster.world.sleep(onsetMs + duringMs).then(mend);
    },
    end: () => undefined,
  },
  // Unless they are purged, the tombstones of evicted keys fill the memory within a minute.
  'zone-stays-down': {
    variants: ['nine/home', 'nine/near'],
    memory: { memoryBytesMax: 2 * 2 ** 20, evictPrefixes: ['cache:'] },
    duringMs: 100_000,
    begin(parts) {
      fillCache(parts);
      return cutPower(parts);
    },
    end: restorePower,
  },
};

function machinesOfZone({ cluster, node }: SceneParts): Machine[] {
  return cluster.machines.filter(({ zone }) => zone === node.zone);
}

function cutPower(parts: SceneParts): Promise<unknown> {
  return Promise.all(machinesOfZone(parts).map((machine) => machine.powerLoss({ keptShare: 0 })));
}

function restorePower(parts: SceneParts): Promise<unknown> {
  return Promise.all(machinesOfZone(parts).map((machine) => parts.cluster.start(machine)));
}

/** Each node gets 60 new keys a second, which is less than half of what LIMITS allows. */
function fillCache({ load, client }: SceneParts): void {
  const page = 'v'.repeat(2_000);
  load.add('cache-put', 180, (random) => client.put(`cache:${random.uint32()}`, page));
}
