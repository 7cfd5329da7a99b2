import { expect, it } from '@jest/globals';
import { StatusResponse } from '@kv/proto';

import { DistanceChecks } from './distance-checks.js';
import type { Contact, Member } from './member.js';
import { nearestOf } from './nearness.js';
import { RoundTrip } from './round-trip.js';
import { StallHistory } from './stall-history.js';

/** Node `a` is in the client's zone. Returns a function that lets ten seconds pass with these round trips, and names the nearest nodes. */
function clientInZone() {
  const members = ['a', 'b', 'c'].map((endpoint) => {
    const base = { endpoint, queue: { roundTrip: new RoundTrip() } };
    base.queue.roundTrip.observeCall(1);
    return {
      base,
      contact: base,
      isInZone: endpoint === 'a',
      stalls: new StallHistory(),
    } as unknown as Member;
  });
  let roundTripsMs: Record<string, number> = {};
  const status = ({ endpoint, queue }: Contact) => {
    queue.roundTrip.observeCall(roundTripsMs[endpoint]!);
    return Promise.resolve(StatusResponse.create());
  };
  const checks = new DistanceChecks({ status, blame: () => undefined, alternativeTo: () => undefined });
  let nowMs = 0;
  return (given: Record<string, number>): string[] => {
    roundTripsMs = given;
    for (const endMs = nowMs + 10_000; nowMs < endMs; nowMs += 250) checks.run(members, nowMs);
    return nearestOf(members).map(({ base }) => base.endpoint);
  };
}

it('passes over the node of the zone while it is slow, and returns to it afterwards', () => {
  const nearestAt = clientInZone();
  expect(nearestAt({ a: 100, b: 1, c: 1 })).toEqual(['b', 'c']);
  expect(nearestAt({ a: 1, b: 1, c: 1 })).toEqual(['a']);
});

it('stays in the zone when a busy client makes all nodes seem slow', () => {
  expect(clientInZone()({ a: 100, b: 90, c: 80 })).toEqual(['a']);
});
