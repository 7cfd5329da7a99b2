import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { allQuorumsWaitMs, lookAgainMsMax, reachedByPeersMs } from '../../limits.js';
import { PeerStates } from './peer-state.js';
import { Readiness, type ReadinessOptions, type ReadinessPorts } from './readiness.js';

type Start = { readyInMs?: number } & Partial<Record<'members' | 'owners' | 'answering', number[]>>;

/** Starts member 1. A peer is there if `answering` has it. Every three `owners` form a replica set. */
function start({ readyInMs = 0, members = [1], owners = members, answering = [2, 3] }: Start) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const readyAtMs = clock.monotonicMs() + readyInMs;
  const told: boolean[] = [];
  const options = {
    probeIntervalMs: 1_000,
    probeIntervalAtStartMs: 100,
    probeTimeoutMs: 1_000,
    clockSampleIntervalMs: 1_000_000_000,
  } as unknown as ReadinessOptions;
  const readiness = new Readiness(options, {
    views: {
      self: 1,
      isMember: true,
      listen: () => undefined,
      view: { layout: { owners, copies: Math.min(3, members.length), voters: members } },
    },
    peers: {
      probed: () =>
        members.slice(1).map((number) => ({
          id: `n${number}`,
          number,
          ping: () => (answering.includes(number) ? Promise.resolve() : Promise.reject(new Error('refused'))),
        })),
    },
    peerStates: new PeerStates(),
    engine: { logSequence: 0 },
    hlc: { readyInMs: () => Math.max(0, readyAtMs - clock.monotonicMs()) },
    clockFence: { sample: () => undefined, verdict: () => 'ok' },
    membership: { isAdmitted: () => true },
    changer: { leadsChange: () => false, heartbeats: () => new Map() },
    ...{ clock, timers, logger: createRecordingLogger() },
  } as unknown as ReadinessPorts);
  readiness.start((isServing) => told.push(isServing));
  return { readiness, timers, told };
}

describe('a member whose clock has not passed what it may have stamped before its restart', () => {
  it('serves as soon as it has', () => {
    const { readiness, timers, told } = start({ readyInMs: 300 });
    timers.advance(299);
    expect(readiness.isServing()).toBe(false);
    timers.advance(1);
    expect(told).toEqual([true]);
  });

  it('waits with one timer, however many answers come, looks at the clock in between, and stops with it', () => {
    const { readiness, timers, told } = start({ readyInMs: 3 * lookAgainMsMax + 7 });
    const waiting = timers.pending;
    for (let answers = 0; answers < 10; answers += 1) readiness.admitted();
    expect(timers.pending).toBe(waiting);
    timers.advance(3 * lookAgainMsMax);
    expect(timers.pending).toBe(waiting);
    readiness.stop();
    expect(told).toEqual([false]);
    timers.advance(lookAgainMsMax);
    expect(told).toEqual([false]);
  });
});

describe('a member that comes back while another one is to be stopped next', () => {
  const members = [1, 2, 3];

  it('serves only when all peers that are there reach it', async () => {
    const { readiness, timers, told } = start({ members });
    await timers.advanceAsync(500);
    readiness.reachedBy(2);
    await timers.advanceAsync(500);
    expect(told).toEqual([]);
    readiness.reachedBy(3);
    expect(told).toEqual([true]);
  });

  it('does not wait for a peer that is away', async () => {
    const { readiness, timers, told } = start({ members, answering: [3] });
    await timers.advanceAsync(10);
    expect(told).toEqual([]);
    readiness.reachedBy(3);
    expect(told).toEqual([true]);
  });

  it('waits for a peer that missed the first probe and answers now', async () => {
    const answering = [3];
    const { readiness, timers, told } = start({ members, answering });
    await timers.advanceAsync(10);
    answering.push(2);
    await timers.advanceAsync(200);
    readiness.reachedBy(3);
    expect(told).toEqual([]);
    readiness.reachedBy(2);
    expect(told).toEqual([true]);
  });

  it('waits a while only for a peer that answers and never asks, and for a quorum always', async () => {
    const { readiness, timers, told } = start({ members });
    await timers.advanceAsync(2 * reachedByPeersMs);
    expect(told).toEqual([]);
    readiness.reachedBy(2);
    await timers.advanceAsync(reachedByPeersMs - 1);
    expect(told).toEqual([]);
    await timers.advanceAsync(1);
    expect(told).toEqual([true]);
  });
});

describe('a member of a cluster with two replica sets', () => {
  const members = [1, 2, 3, 4, 5, 6];

  async function reach(answering: number[], layout: Start = { members }) {
    const started = start({ ...layout, answering });
    await started.timers.advanceAsync(10);
    for (const peer of answering) started.readiness.reachedBy(peer);
    return started;
  }

  it('serves at once if both have a quorum', async () => {
    expect((await reach([2, 4, 5])).told).toEqual([true]);
  });

  it('serves after a wait if only its own has a quorum', async () => {
    const { timers, told } = await reach([2, 4]);
    await timers.advanceAsync(allQuorumsWaitMs - 11);
    expect(told).toEqual([]);
    await timers.advanceAsync(1);
    expect(told).toEqual([true]);
  });

  it.each([
    ['its own has no quorum', [4, 5, 6], { members }],
    ['it owns nothing, and one has no quorum', [2, 3, 4, 5], { members, owners: [2, 3, 4, 5, 6, 7] }],
  ])('keeps waiting if %s', async (_, answering, layout) => {
    const { timers, told } = await reach(answering, layout);
    await timers.advanceAsync(3 * allQuorumsWaitMs);
    expect(told).toEqual([]);
  });
});
