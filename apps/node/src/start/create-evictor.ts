import { cacheBytesMaxOf, type PinnedShare } from '@kv/membership';
import { Evictor, type EvictorPorts, type KeyUsage, travelMs } from '@kv/replication';

import { awaitsRebuild } from '../epochs/damaged-copies.js';
import type { NodeOptions } from '../options.js';
import type { Sources } from '../server/parts.js';
import type { NodeComposition } from '../simulator-hooks.js';
import { evictableBytesOf } from './counted-prefixes.js';

export function createEvictor(
  options: NodeOptions,
  parts: Sources<'peers' | 'health' | 'epochs' | 'coordinator'> & { readonly usage: KeyUsage },
  seams: NodeComposition,
): Evictor {
  const { engine, membership, clockFence, peers, health, coordinator, usage, timers, random, logger } = parts;
  const placement = () => parts.epochs.current.placement;
  const refused = () => parts.epochs.current.refused;
  const evictorPorts: EvictorPorts = {
    engine,
    evictableBytes: evictableBytesOf(engine, options),
    usage,
    placement,
    coordinator,
    timers,
    random,
    logger,
    clock: parts.clock,
    refused,
    answerOf: (member) => peers.heartbeats.get(member),
    lastMemoryLimitOf: (member) => membership.lastMemoryLimitOf(member),
    askForUsage: (member, question, timeoutMs) =>
      peers.askForUsage(member, question, timeoutMs + travelMs(health, member)),
    bytesMaxForChange: () => cacheBytesMaxOf(parts.views.self, parts.views.view, peers.heartbeats),
    isReady: () =>
      membership.isAdmitted() &&
      clockFence.verdict() === 'ok' &&
      health.sickness === undefined &&
      !awaitsRebuild(parts.epochs.current, engine),
  };
  return new Evictor(
    { prefixes: options.evictPrefixes ?? [], memoryBytesMax: engine.stats().memoryBytesMax },
    seams.evictorPorts?.(evictorPorts) ?? evictorPorts,
  );
}

/** A node without `--evict-prefix` has no evictor, and can free nothing. */
export function pinnedShareOf(evictor: Evictor | undefined): PinnedShare {
  return (heartbeats) =>
    evictor?.pinnedShare([...heartbeats.values()].map(({ eviction }) => eviction?.prefixes ?? [])) ?? 1;
}
