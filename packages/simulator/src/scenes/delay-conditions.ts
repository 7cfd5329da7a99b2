/** From a client's view, these three delays look alike at first, but each needs another remedy. */
import type { Border } from '../network/link.js';
import { type Condition, onsetMs, type SceneParts } from './condition.js';

const throttledMs = 10_000;
/** A client that has taken one delay for another may need many seconds to recover. */
const afterMs = 8_000;

const bothSides = ['from', 'to'] as const;

/** The link of one node is slow towards all nodes and clients, also those in its own zone. */
export function slowNodeLink(mbits: number, { isOutboundOnly = false } = {}): Condition {
  return throttled(({ node }) => node.host, mbits, isOutboundOnly ? ['from'] : bothSides);
}

/** The line of the application's client is slow towards all nodes. */
export function slowClientLine(mbits: number): Condition {
  return throttled(({ cluster, client }) => cluster.processesByClient.get(client)!.name, mbits, bothSides);
}

/** All nodes pause at once, as when their machines are migrated. */
export function clusterPause(pauseMs: number): Condition {
  return {
    variants: ['zones', 'regions'],
    begin: ({ cluster }) => cluster.machines.forEach((machine) => machine.pause(pauseMs)),
    // Operations in the first second after the pause still queue behind those that it has held up.
    duringMs: Math.max(0, pauseMs - onsetMs) + 1_000,
    end: () => undefined,
    afterMs,
  };
}

function throttled(
  hostOf: (parts: SceneParts) => string,
  mbits: number,
  sides: readonly (keyof Border)[],
): Condition {
  return {
    variants: ['lan/near', 'zones/near'],
    begin(parts) {
      const { network, world } = parts.cluster;
      for (const side of sides) {
        const restore = network.throttle(hostOf(parts), side, mbits);
        void world.sleep(throttledMs).then(restore);
      }
    },
    duringMs: throttledMs - onsetMs,
    end: () => undefined,
    afterMs,
  };
}
