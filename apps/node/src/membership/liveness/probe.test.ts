import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { probeRotationMs } from '../../limits.js';
import { defaults } from '../../options.js';
import { PeerStates } from './peer-state.js';
import { Probe } from './probe.js';

const { probeIntervalAtStartMs, probeIntervalMs } = defaults;

function setUp(isListed = (): boolean => true) {
  const timers = createManualTimers(createManualClock({ nowMs: 0 }));
  const logger = createRecordingLogger();
  const reachable = new Set([2, 3]);
  const asked: number[] = [];
  const answered: number[] = [];
  let settled = false;
  const peers = [2, 3].map((number) => ({
    id: `n${number}`,
    number,
    ping: () => {
      asked.push(number);
      return reachable.has(number) ? Promise.resolve() : Promise.reject(new Error('refused'));
    },
  }));
  const peerStates = new PeerStates();
  const stateOf = (member: number) => (peerStates.of(member).isDown ? 'down' : 'up');
  const probe = new Probe(defaults, {
    peerStates,
    timers,
    logger,
    onAnswer: ({ number }) => void answered.push(number),
    onSilence: () => undefined,
    isSettled: () => settled,
    probeList: () => isListed,
  });
  return {
    probe,
    stateOf,
    peers,
    timers,
    logger,
    reachable,
    asked,
    answered,
    settle: () => (settled = true),
  };
}

describe('the probe', () => {
  it('calls a peer up at its first answer and down at its second silence in a row', async () => {
    const { probe, stateOf, peers, timers, logger, reachable, settle } = setUp();
    settle();
    expect(stateOf(2)).toBe('down');
    probe.start(peers);
    await timers.advanceAsync(0);
    expect(stateOf(2)).toBe('up');
    reachable.delete(2);
    await timers.advanceAsync(probeIntervalMs);
    expect(stateOf(2)).toBe('up');
    await timers.advanceAsync(probeIntervalMs);
    expect([stateOf(2), stateOf(3)]).toEqual(['down', 'up']);
    reachable.add(2);
    await timers.advanceAsync(probeIntervalMs);
    expect(stateOf(2)).toBe('up');
    expect(logger.messages('warn')).toEqual(['peer is down']);
    expect(logger.messages('info')).toEqual(['peer is up', 'peer is up', 'peer is up']);
  });

  it('asks each of hundreds of peers that are not listed before what their clocks read is too old', async () => {
    const { probe, timers, settle } = setUp(() => false);
    let asked: number[] = [];
    const ping = (number: number) => () => Promise.resolve(void asked.push(number));
    settle();
    probe.start(
      Array.from({ length: 200 }, (_, number) => ({ id: `n${number}`, number, ping: ping(number) })),
    );
    asked = [];
    await timers.advanceAsync(probeRotationMs + probeIntervalMs);
    expect(new Set(asked).size).toBe(200);
    expect(asked.length).toBeLessThan(2 * 200);
    probe.stop();
    expect(timers.pending).toBe(0);
  });

  it('asks more often until a quorum was seen', async () => {
    const { probe, peers, timers, asked, settle } = setUp();
    probe.start(peers);
    await timers.advanceAsync(3 * probeIntervalAtStartMs);
    expect(asked).toHaveLength(8);
    settle();
    await timers.advanceAsync(probeIntervalAtStartMs);
    asked.length = 0;
    await timers.advanceAsync(probeIntervalMs);
    expect(asked).toHaveLength(2);
  });

  it('asks nobody once it was stopped', async () => {
    const { probe, peers, timers, asked, answered } = setUp();
    probe.start(peers);
    probe.stop();
    await timers.advanceAsync(5 * probeIntervalMs);
    expect(asked).toHaveLength(2);
    expect(answered).toHaveLength(0);
    expect(timers.pending).toBe(0);
  });
});
