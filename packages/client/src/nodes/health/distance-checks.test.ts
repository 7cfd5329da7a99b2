import { expect, it } from '@jest/globals';
import { CheckResponse } from '@kv/proto';
import { createManualClock, createManualTimers, createSeededRandom } from '@kv/testing';

import type { ClientConnection } from '../../transport/transport.js';
import { ClientState } from '../estimates/client-state.js';
import { DistanceChecks } from './distance-checks.js';
import { type Contact, Member } from './member.js';
import { nearestOf } from './nearness.js';

/** Node `a` is in the client's zone. Returns a function that lets ten seconds pass with these round trips, and names the nearest nodes. */
function clientInZone() {
  const clock = createManualClock();
  const client = new ClientState();
  const ports = { clock, timers: createManualTimers(clock), random: createSeededRandom(1), client };
  const members = ['a', 'b', 'c'].map((endpoint) => {
    const member = new Member(endpoint, {} as ClientConnection, ports);
    member.isInZone = endpoint === 'a';
    member.roundTrip.observeCall(1);
    member.putToUse();
    return member;
  });
  let roundTripsMs: Record<string, number> = {};
  const check = ({ endpoint, member }: Contact) => {
    member.roundTrip.observeCall(roundTripsMs[endpoint]!);
    return Promise.resolve(CheckResponse.create());
  };
  const checks = new DistanceChecks({ client, check, leave: () => false });
  let nowMs = 0;
  return (given: Record<string, number>): string[] => {
    roundTripsMs = given;
    for (const endMs = nowMs + 10_000; nowMs < endMs; nowMs += 250) checks.run(members, nowMs);
    return nearestOf(members).map(({ base }) => base.endpoint);
  };
}

it("avoids the node in the client's zone while it is slow, and returns to it afterwards", () => {
  const nearestAt = clientInZone();
  expect(nearestAt({ a: 100, b: 1, c: 1 })).toEqual(['b', 'c']);
  expect(nearestAt({ a: 1, b: 1, c: 1 })).toEqual(['a']);
});

it('stays in the zone when a busy client makes all nodes seem slow', () => {
  expect(clientInZone()({ a: 100, b: 90, c: 80 })).toEqual(['a']);
});
