import { expect, it } from '@jest/globals';

import { startOfSpan } from './start-of-span.js';

const hourMs = 3_600_000;
const weekHours = 7 * 24;

/** Backs up for ten weeks, keeps one, and returns the true age in hours of the oldest backup after each deleting. */
async function agesKept(
  isDue: (hour: number) => boolean,
  stepHoursAt: (hour: number) => number = () => 0,
): Promise<number[]> {
  const points: { hour: number; atMs: number; clusterMs: number }[] = [];
  const ages = [];
  let aheadHours = 0;
  for (let hour = 0; hour < 10 * weekHours; hour += 1) {
    aheadHours += stepHoursAt(hour);
    if (!isDue(hour)) continue;
    const atMs = (hour + aheadHours) * hourMs;
    points.push({ hour, atMs, clusterMs: atMs });
    const start = await startOfSpan(() => points, points.at(-1)!, weekHours * hourMs);
    if (start === undefined) continue;
    while (points[0] !== start) points.shift();
    ages.push(hour - points[0].hour);
  }
  expect(ages).not.toEqual([]);
  return ages;
}

it.each([2, 6, 24])(
  'keeps the span of runs every %i hours while the clock leaps every other day',
  async (hours) => {
    for (const leapHours of [3, 120, 240, 8_760]) {
      const stepHoursAt = (hour: number) => (hour % 48 === 47 ? leapHours : 0);
      const ages = await agesKept((hour) => hour % hours === 0, stepHoursAt);
      expect(Math.min(...ages)).toBeGreaterThanOrEqual(weekHours);
    }
  },
);

it.each<[string, number, (hour: number) => boolean]>([
  ['nightly', 8, (hour) => hour % 24 === 0],
  ['weekly', 14, (hour) => hour % weekHours === 0],
  ['on weekdays', 12, (hour) => hour % 24 === 0 && hour % weekHours < 5 * 24],
  ['hourly and then nightly', 14, (hour) => hour < 2 * weekHours || hour % 24 === 0],
  ['in office hours', 8, (hour) => hour % 24 >= 9 && hour % 24 < 18],
])('keeps a week of backups that run %s for at most %i days', async (_, days, isDue) => {
  expect(Math.max(...(await agesKept(isDue)))).toBeLessThanOrEqual(days * 24);
});
