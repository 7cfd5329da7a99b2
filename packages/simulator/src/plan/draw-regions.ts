import type { SeededRandom } from '@kv/testing';

import type { RoundTripsMs } from '../network/network.js';
import type { ClientPlan } from './plan.js';

/** Zones lie in one city, on one continent, or anywhere up to the longest distance at which members must count as healthy. */
const roundTripRangesMs = [
  [1, 10],
  [10, 100],
  [100, 250],
] as const;

export function drawRoundTrips(random: SeededRandom, zones: readonly string[]): RoundTripsMs {
  const drawRoundTripMs = (): number => {
    const [least, most] = random.pick(roundTripRangesMs);
    return least + (most - least) * random.float();
  };
  return Object.fromEntries(
    zones.map((zone, index) => [
      zone,
      Object.fromEntries(zones.slice(index + 1).map((other) => [other, drawRoundTripMs()])),
    ]),
  );
}

/** Returns the skew of each node. Half of the gaps are the widest, because only those exceed the window of a timestamp. */
export function drawClockGap(random: SeededRandom, zones: readonly string[], gapMsMax: number): number[] {
  const skewedZone = random.pick(zones);
  const skewMs = random.pick([-gapMsMax, gapMsMax]) * Math.min(1, 2 * random.float());
  return zones.map((zone) => (zone === skewedZone ? skewMs : 0));
}

/** Each zone has one client with the option `zone`, and one without. */
export function placesOfClients(zones: readonly string[]): Pick<ClientPlan, 'zone' | 'namesZone'>[] {
  return [true, false].flatMap((namesZone) => zones.map((zone) => ({ zone, namesZone })));
}
