import { type Coordinator, Evictor, type EvictorPorts, type KeyUsage } from '@kv/replication';

import type { NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';
import type { NodeComposition } from '../simulator-hooks.js';
import type { Clocks } from './create-clocks.js';
import type { Stores } from './open-stores.js';
import type { NodeParts } from './parts.js';

type EvictorSources = NodePorts &
  Stores &
  Clocks &
  Pick<NodeParts, 'peers' | 'health' | 'epochs'> & {
    readonly coordinator: Coordinator;
    readonly usage: KeyUsage;
  };

export function createEvictor(
  { evictPrefixes: prefixes = [] }: NodeOptions,
  { engine, membership, clockFence, peers, health, epochs, coordinator, usage, ...ports }: EvictorSources,
  composition: NodeComposition,
): Evictor {
  const placement = () => epochs.current.placement;
  const evictorPorts: EvictorPorts = {
    ...{
      engine,
      usage,
      placement,
      coordinator,
      timers: ports.timers,
      random: ports.random,
      logger: ports.logger,
    },
    answerOf: (member) => peers.heartbeats.get(member),
    isReady: () =>
      membership.isAdmitted() &&
      clockFence.verdict() === 'ok' &&
      health.sickness === undefined &&
      ![...engine.suspectPartitions].some((partition) => placement().owns(partition)),
  };
  return new Evictor(
    { prefixes, memoryBytesMax: engine.stats().memoryBytesMax },
    composition.evictorPorts?.(evictorPorts) ?? evictorPorts,
  );
}
