/** Answers a client's check with the facts by which it chooses nodes (protocol rule *Node health*). The status has them too. */
import type { HybridLogicalClock } from '@kv/hlc';
import type { CheckRequest, CheckResponse } from '@kv/proto';
import type { Health, Submissions } from '@kv/replication';

import { checkReserveMsMax, crowdedChecks, crowdedWindowMs } from '../limits.js';
import type { PeerStates } from '../membership/liveness/peer-state.js';
import type { ViewKeeper } from '../membership/views/view-keeper.js';
import type { Clock, Timers } from '../ports.js';

export interface CheckPorts {
  readonly hlc: HybridLogicalClock;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly submit: Pick<Submissions, 'reserveAfterPause'>;
  readonly views: ViewKeeper;
  readonly health: Health;
  readonly peerStates: PeerStates;
  /**
   * Returns whether the node takes reads and writes. It is false while the clock is wrong, because clients take their time
   * from serving nodes.
   */
  readonly isServing: () => boolean;
}

export function createCheck(ports: CheckPorts): (request: CheckRequest) => CheckResponse {
  const { hlc, clock, views, health, isServing } = ports;
  const countCheck = recentCounter(clock);
  return ({ probe }) => {
    if (probe === true) health.probeNow();
    return {
      // Clients would otherwise prefer a removed node to members that have lost their majority, although only those can recover.
      serving: isServing() && views.isMember,
      sick: health.sickness !== undefined,
      serverTime: hlc.wallTime(),
      unreachable: unreachableOf(ports),
      crowded: countCheck() > crowdedChecks || undefined,
    };
  };
}

/** Reserves a version for a client that has not written lately (protocol rule *Fast path*). A slow disk must not make the check late. */
export async function reserveForCheck({
  clock,
  timers,
  submit,
}: CheckPorts): Promise<Pick<CheckResponse, 'reserved' | 'waitedMs'>> {
  const beganAtMs = clock.monotonicMs();
  const { promise, resolve } = Promise.withResolvers<CheckResponse['reserved']>();
  const giveUp = (): void => resolve(undefined);
  const cancelTimer = timers.after(checkReserveMsMax, giveUp);
  submit.reserveAfterPause().then(resolve, giveUp);
  const reserved = await promise;
  cancelTimer();
  return { reserved, waitedMs: clock.monotonicMs() - beganAtMs };
}

function unreachableOf({ views, peerStates }: CheckPorts): CheckResponse['unreachable'] {
  const members = views.view.members.filter(({ number }) => peerStates.of(number).isUnreachable);
  return members.length === 0 ? undefined : { ids: members.map(({ id }) => id) };
}

/** Returns a function that counts a check, and returns the higher count of this window of time and the one before. */
function recentCounter(clock: Clock): () => number {
  let window = 0;
  let count = 0;
  let countBefore = 0;
  return () => {
    const current = Math.floor(clock.monotonicMs() / crowdedWindowMs);
    if (current !== window) {
      countBefore = current === window + 1 ? count : 0;
      count = 0;
      window = current;
    }
    count += 1;
    return Math.max(count, countBefore);
  };
}
