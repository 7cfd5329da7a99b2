import type { Heartbeat } from '@kv/membership';
import type { Evictor } from '@kv/replication';
import type { StorageEngine } from '@kv/storage';

import type { MembershipStatus } from '../membership/admission/membership-status.js';
import type { FillMonitor } from '../membership/changes/fill-monitor.js';
import type { ViewKeeper } from '../membership/views/view-keeper.js';
import type { NodeOptions } from '../options.js';
import { damagedOrLostCopies } from './damaged-copies.js';
import type { Epochs } from './epochs.js';

export interface HeartbeatSources {
  readonly engine: StorageEngine;
  readonly views: ViewKeeper;
  readonly membership: MembershipStatus;
  readonly epochs: Epochs;
  readonly fillMonitor: FillMonitor;
  readonly evictor: Evictor | undefined;
  readonly workLimit: { readonly delayMs: number };
}

/** Returns this member's current heartbeat. */
export function ownHeartbeat(
  { zone = '', weight = 0 }: NodeOptions,
  { engine, views, membership, epochs, fillMonitor, evictor, workLimit }: HeartbeatSources,
): Heartbeat {
  const { placement, refused, background } = epochs.current;
  // A recovery must not end before these copies are rebuilt, or the next view would refuse them again.
  const uncleared = views.view.isRecovery ? damagedOrLostCopies(placement, engine, views).length : 0;
  const partitionsLeft = Math.max(background.transfer.partitionsLeft, uncleared);
  const { memoryUsedBytes: memoryBytes, memoryBytesMax } = engine.stats();
  const ownsNothing = !views.view.layout.members.includes(views.self);
  const isRebuilding = [...engine.suspectPartitions].some((each) => placement.owns(each) || ownsNothing);
  const partitionsDone = engine.partitions - partitionsLeft + background.dropper.partitionsDropped;
  return {
    zone,
    weight,
    partitionsLeft,
    isRebuilding,
    memoryBytes,
    memoryBytesMax,
    isAdmitted: membership.isAdmitted(),
    suspects: engine.suspectPartitions,
    refused: refused.size > 0 ? refused : undefined,
    isIntact: views.isIntact,
    // A directory that was never admitted holds nothing that was acknowledged.
    hasLostDisk: (views.state.hasLostDisk && isRebuilding) || !membership.wasAdmitted(),
    hasFilledUp: fillMonitor.hasFilledUp(),
    isUnderLoad: workLimit.delayMs > 0 || undefined,
    headroom: engine.headroom(),
    eviction: evictor?.report(),
    progress: epochs.counters.rebuild.bytesMerged + partitionsDone,
    bytes: engine.liveBytes,
    votes: views.state.votes,
    areVotesWhole: views.areVotesWhole,
  };
}
