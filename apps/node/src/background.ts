/** What a node does by itself, beside its clients' work: rebuilding what it may have lost, comparing its copies, purging. */
import type { ClockFence, HybridLogicalClock } from '@kv/hlc';
import {
  type Background,
  createAntiEntropy,
  createDigestGatherer,
  createExpiredValues,
  createPacer,
  createRebuilder,
  type Decisions,
  Purger,
  type ReplicaObserver,
} from '@kv/replication';
import type { StorageEngine } from '@kv/storage';

import type { FixedPlacement } from './cluster/placement.js';
import type { MembershipStatus } from './cluster/membership-status.js';
import {
  backgroundBytesPerSecondMax,
  backgroundPagesMax,
  backgroundTimeoutMs,
  remainderShareMax,
  secondLookMsMax,
} from './limits.js';
import type { Timing } from './options.js';
import type { NodePorts } from './ports.js';
import type { Peers } from './peers/peers.js';

export interface BackgroundParts {
  readonly engine: StorageEngine;
  readonly hlc: HybridLogicalClock;
  readonly fence: ClockFence;
  readonly membership: MembershipStatus;
  readonly placement: FixedPlacement;
  readonly replicationFactor: number;
  readonly peers: Peers;
  readonly decisions: Decisions;
  readonly observer: ReplicaObserver | undefined;
  readonly remainderBytesMax: number | undefined;
}

export function createBackgroundWork(
  timing: Timing,
  parts: BackgroundParts,
  { clock, timers, random, logger }: NodePorts,
) {
  const pace = { bytesPerSecondMax: backgroundBytesPerSecondMax, atOnceMax: backgroundPagesMax };
  const background: Background = {
    ...parts,
    ...{ clock, timers, random, logger },
    replica: (member) => parts.peers.replica(member),
    pacer: createPacer(pace, { clock, timers }),
    timeoutMs: backgroundTimeoutMs,
  };
  const gatherer = createDigestGatherer(background);
  const rebuilder = createRebuilder({ pauseMs: timing.rebuildPauseMs }, background, gatherer);
  const intervalMs = timing.antiEntropyIntervalMs;
  const secondLookMs = Math.min(secondLookMsMax, intervalMs / 4);
  const antiEntropy = createAntiEntropy({ intervalMs, secondLookMs }, background, gatherer);
  const { engine, fence, membership, peers } = parts;
  const expiredValues = createExpiredValues({
    ...{ ...parts, timers, logger },
    // Whoever was admitted has heard peers, and what time it is there.
    mayDrop: () => membership.isAdmitted() && membership.areRulesShared(),
  });
  const purger = new Purger(
    {
      peers: peers.probed.map(({ number }) => number),
      intervalMs: timing.purgeIntervalMs,
      delayMs: timing.purgeDelayMs,
      awayAfterMs: timing.purgeDelayMs + timing.probeIntervalMs,
      remainderBytesMax: parts.remainderBytesMax ?? engine.stats().memoryBytesMax * remainderShareMax,
    },
    { ...background, fence, membership, askForReport: (...call) => peers.askForReport(...call) },
  );
  return {
    rebuilder,
    antiEntropy,
    purger,
    start: () => {
      antiEntropy.start();
      expiredValues.start();
      purger.start();
    },
    stop: () => {
      purger.stop();
      expiredValues.stop();
      antiEntropy.stop();
      rebuilder.stop();
    },
  };
}
