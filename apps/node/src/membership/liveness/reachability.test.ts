import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { PeerState } from './peer-state.js';
import { ReachabilityCheck } from './reachability.js';

function setUp({ roundTripMs = 1 } = {}) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const state = new PeerState();
  state.distance.observe(roundTripMs);
  const seen = { attempts: 0, open: 0, verdicts: 0 };
  const machine = {
    arrivals: 0,
    answers: false,
    tryToConnect(onAnswer: () => void) {
      seen.attempts += 1;
      seen.open += 1;
      if (machine.answers) timers.after(1, onAnswer);
      return () => (seen.open -= 1);
    },
  };
  const peer = { state, machine, checkers: 2, onUnreachable: () => (seen.verdicts += 1) };
  const probe = () => new ReachabilityCheck(peer, { clock, timers });
  return { clock, timers, machine, seen, probe };
}

it('a machine that answers none of six connections is unreachable, and the connections are given up', () => {
  const { timers, seen, probe } = setUp();
  probe();
  timers.advance(100);
  expect(seen).toEqual({ attempts: 6, open: 0, verdicts: 1 });
});

it('a paused process gets one connection a second from each of two peers, however many probes wait', () => {
  const { timers, machine, seen, probe } = setUp();
  machine.answers = true;
  for (let count = 0; count < 3; count += 1) probe();
  timers.advance(3_000);
  expect(seen).toEqual({ attempts: 3, open: 0, verdicts: 0 });
});

it('a probe that is answered in time causes no connection', () => {
  const { timers, seen, probe } = setUp();
  const check = probe();
  timers.advance(20);
  check.end({ isAnswered: true });
  timers.advance(1_000);
  expect(seen.attempts).toBe(0);
});

it('a peer is not checked while anything arrives from it, but as soon as that stops', () => {
  const { timers, machine, seen, probe } = setUp();
  probe();
  for (; machine.arrivals < 20; machine.arrivals += 1) timers.advance(20);
  expect(seen.attempts).toBe(0);
  timers.advance(125);
  expect(seen.verdicts).toBe(1);
});

it('a peer beyond the local network is not checked', () => {
  const { timers, seen, probe } = setUp({ roundTripMs: 5 });
  probe();
  timers.advance(1_000);
  expect(seen.attempts).toBe(0);
});

it('a pause of this process does not fail a check', () => {
  const { clock, timers, seen, probe } = setUp();
  probe();
  timers.advance(30);
  clock.advance(500);
  timers.advance(1);
  expect(seen).toMatchObject({ attempts: 2, verdicts: 0 });
});

it.each([
  { isAnswered: true, verdicts: 1 },
  { isAnswered: false, verdicts: 2 },
])(
  'a check fails again after 5 s only if the probe of the first was lost: %j',
  ({ isAnswered, verdicts }) => {
    const { timers, seen, probe } = setUp();
    const first = probe();
    timers.advance(200);
    first.end({ isAnswered });
    timers.advance(5_000);
    probe();
    timers.advance(1_000);
    expect(seen.verdicts).toBe(verdicts);
  },
);
