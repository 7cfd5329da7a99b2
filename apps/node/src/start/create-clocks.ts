import {
  type ClockFence,
  createClockFence,
  createHybridLogicalClock,
  type HybridLogicalClock,
  physicalMs,
} from '@kv/hlc';
import { clockWitnessesOf } from '@kv/membership';

import type { Clock, NodePorts } from '../ports.js';
import type { NodeComposition } from '../simulator-hooks.js';
import { createInstantClock } from './instant-clock.js';
import type { Stores } from './open-stores.js';

export interface Clocks {
  readonly clockFence: ClockFence;
  readonly instantClock: Clock;
  readonly hlc: HybridLogicalClock;
}

export function createClocks(
  { engine, views, membership }: Stores,
  { clock }: NodePorts,
  { maxDriftMs, leadDecisions }: NodeComposition,
): Clocks {
  const lead = {
    get members() {
      return clockWitnessesOf(views.view, views.self);
    },
    reachedMs: physicalMs(engine.ceiling),
    isKnownToAll: () => membership.areRulesShared(),
    decisions: leadDecisions,
  };
  const instantClock = createInstantClock(clock);
  const clockFence = createClockFence({ maxDriftMs, lead }, { clock: instantClock });
  return {
    clockFence,
    instantClock,
    hlc: createHybridLogicalClock({ maxDriftMs, ceiling: engine.ceiling }, { clock: clockFence }),
  };
}
