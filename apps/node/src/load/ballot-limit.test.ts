import { describe, expect, it } from '@jest/globals';
import type { KvError } from '@kv/errors';
import { createManualClock, createManualTimers } from '@kv/testing';

import { boundedWaitMs } from '../limits.js';
import { BallotLimit, ballotLimitMin, ballotTickMs, ballotTickMsMax } from './ballot-limit.js';
import { quietMs } from './limit-controller.js';

function openLimit() {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const state = { running: 0, isRaisingCeiling: false, travelMs: 0 };
  const limit = new BallotLimit({
    clock,
    timers,
    isRaisingCeiling: () => state.isRaisingCeiling,
    travelMs: () => state.travelMs,
  });
  const refusals: KvError[] = [];
  const enter = async (keys: number) => {
    for (let key = 0; key < keys; key += 1) {
      const turn = limit.enter((error) => refusals.push(error));
      void Promise.resolve(turn).then(() => (state.running += 1));
    }
    await timers.advanceAsync(0);
  };
  const finish = async (keys = state.running) => {
    state.running -= keys;
    for (let key = 0; key < keys; key += 1) limit.leave();
    await timers.advanceAsync(0);
  };
  const blockLoop = (ms: number) => {
    clock.advance(ms);
    return timers.advanceAsync(0);
  };
  return { limit, timers, state, refusals, enter, finish, blockLoop };
}

describe('the ballot limit', () => {
  it('sets no timer for a few keys', async () => {
    const { enter, state, timers } = openLimit();
    await enter(ballotLimitMin);
    expect([state.running, timers.pending]).toEqual([ballotLimitMin, 0]);
  });

  it('gives the place of a key that has ended to one that waits', async () => {
    const { enter, finish, state } = openLimit();
    await enter(100);
    await finish(3);
    expect(state.running).toBe(ballotLimitMin);
  });

  it('doubles at each prompt tick, so that keys which are stuck hold up no others', async () => {
    const { enter, state, timers } = openLimit();
    await enter(1_000);
    await timers.advanceAsync(3 * ballotTickMs);
    expect(state.running).toBe(8 * ballotLimitMin);
  });

  it('grows slowly and refuses nothing while a prompt node waits for the ceiling of its clock', async () => {
    const { enter, state, timers, refusals } = openLimit();
    state.isRaisingCeiling = true;
    await enter(100);
    await timers.advanceAsync(2 * boundedWaitMs);
    expect(refusals).toEqual([]);
    expect(state.running).toBeGreaterThan(2 * ballotLimitMin);
    expect(state.running).toBeLessThan(4 * ballotLimitMin);
  });

  it('grows slowly after the loop was delayed', async () => {
    const { enter, state, timers, blockLoop } = openLimit();
    await enter(1_000);
    await blockLoop(ballotTickMsMax + 1);
    await timers.advanceAsync(100);
    expect(state.running).toBeGreaterThan(ballotLimitMin);
    expect(state.running).toBeLessThan(2 * ballotLimitMin);
  });

  it('doubles again after a pause, once the node has begun many keys in a prompt tick', async () => {
    const { enter, finish, state, timers, blockLoop } = openLimit();
    await enter(1_000);
    await blockLoop(ballotTickMsMax + 1);
    await finish();
    await timers.advanceAsync(3 * ballotTickMs);
    expect(state.running).toBe(8 * ballotLimitMin);
  });

  it('halves after a long tick, and refuses the keys that have waited through it', async () => {
    const { enter, finish, state, timers, blockLoop, refusals } = openLimit();
    await enter(8 * ballotLimitMin);
    await timers.advanceAsync(2 * ballotTickMs);
    await blockLoop(2 * ballotTickMsMax);
    expect(refusals).toHaveLength(4 * ballotLimitMin);
    expect(refusals[0]).toMatchObject({ code: 'overloaded', retryAfterMs: 100 });
    await finish();
    expect(state.running).toBe(2 * ballotLimitMin);
  });

  it('allows longer ticks if the peers are far', async () => {
    const { enter, finish, state, timers, blockLoop } = openLimit();
    state.travelMs = 100;
    await enter(1_000);
    await timers.advanceAsync(2 * ballotTickMs);
    await blockLoop(ballotTickMsMax + 90);
    await finish();
    expect(state.running).toBeGreaterThanOrEqual(4 * ballotLimitMin);
  });

  it('begins no forwarded commit that it has refused, and frees the places of all', async () => {
    const { limit, enter, state, blockLoop } = openLimit();
    const { promise: prepared, resolve } = Promise.withResolvers<string>();
    let begun = 0;
    const prepare = () => {
      begun += 1;
      return prepared;
    };
    const commits = Array.from({ length: 5 }, () =>
      limit.prepare(prepare).catch((error: unknown) => (error as KvError).outcome),
    );
    await blockLoop(2 * boundedWaitMs);
    resolve('done');
    expect(await Promise.all(commits)).toEqual(['done', 'done', 'done', 'not-applied', 'not-applied']);
    await enter(100);
    expect([begun, state.running]).toEqual([3, ballotLimitMin]);
  });

  it('begins low again after a quiet time', async () => {
    const { enter, finish, state, timers } = openLimit();
    await enter(100);
    await timers.advanceAsync(10 * ballotTickMs);
    await finish();
    await timers.advanceAsync(2 * quietMs);
    await enter(100);
    expect(state.running).toBe(ballotLimitMin);
  });
});
