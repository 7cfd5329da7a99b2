import { final, read, type Told, write } from '../story.js';
import { gone, put, stale, synced, watched } from '../watch-story.js';
import type { KnownBad } from './known-bad.js';

const a = write(0, 10, { value: 'a', stamps: [5] });
const b = write(20, 30, { value: 'b', stamps: [25] });
const deleted = write(20, 30, { stamps: [25] });
const unacknowledged = write(20, 30, { value: 'b', stamps: [25], outcome: 'unknown' });
const expiring = { ...write(0, 10, { value: 'a', stamps: [5], expires: true }), ttlMs: 100 } as Told;

export const watches: readonly KnownBad[] = [
  {
    name: 'an older result overtakes a newer one',
    rejectedBy: ['watch-events'],
    tell: (isBad) =>
      watched([a, b], isBad ? [put(40, 'b', 25), put(41, 'a', 5)] : [put(40, 'a', 5), put(41, 'b', 25)]),
  },
  {
    name: 'an expired entry comes back',
    rejectedBy: ['watch-events'],
    tell: (isBad) => watched([expiring], [put(15, 'a', 5), gone(200), ...(isBad ? [put(210, 'a', 5)] : [])]),
  },
  {
    name: 'a put comes after the delete that replaced it',
    rejectedBy: ['watch-events'],
    tell: (isBad) => {
      const version = isBad ? 20 : 28;
      const between = write(15, 35, { value: 'c', stamps: [version] });
      return watched([a, between, deleted], [put(12, 'a', 5), gone(40), put(41, 'c', version)]);
    },
  },
  {
    name: 'a key is gone before it has expired',
    rejectedBy: ['watch-events'],
    tell: (isBad) => watched([expiring], [put(15, 'a', 5), gone(isBad ? 99 : 101)]),
  },
  {
    name: 'a key is gone twice',
    rejectedBy: ['watch-events'],
    tell: (isBad) => watched([a, deleted], [put(15, 'a', 5), gone(40), ...(isBad ? [gone(41)] : [])]),
  },
  {
    name: 'a watch tells a key outside its prefix',
    rejectedBy: ['watch-events'],
    tell: (isBad) => watched([a], [put(15, 'a', 5)], { prefix: isBad ? 'other' : 'k' }),
  },
  {
    name: 'a watch shows what a later read takes back',
    rejectedBy: ['monotonic'],
    tell: (isBad) => watched([a, unacknowledged, read(50, 60, ['a', 5])], [put(isBad ? 49 : 51, 'b', 25)]),
  },
  {
    name: 'a watch shows what nobody wrote',
    rejectedBy: ['no-phantom'],
    tell: (isBad) => watched([a], [put(15, isBad ? 'x' : 'a', 5)]),
  },
  {
    name: 'a mark passes an acknowledged put',
    rejectedBy: ['watch-marks'],
    tell: (isBad) => watched([a, b], [put(15, 'a', 5), synced(isBad ? 31 : 29, 40), put(41, 'b', 25)]),
  },
  {
    name: 'a listing lacks a key',
    rejectedBy: ['watch-marks'],
    tell: (isBad) => watched([a], [...(isBad ? [] : [put(15, 'a', 5)]), synced(20, 25)]),
  },
  {
    name: 'the delete of a gap is missed',
    rejectedBy: ['watch-marks'],
    tell: (isBad) =>
      watched([a, deleted], [put(15, 'a', 5), stale(18), ...(isBad ? [] : [gone(49)]), synced(45, 50)]),
  },
  {
    name: 'a mark passes a version that a strong read has told',
    rejectedBy: ['watch-marks'],
    tell: (isBad) =>
      watched(
        [a, unacknowledged, read(35, 40, ['b', 25], { level: isBad ? 'quorum' : 'one' })],
        [put(15, 'a', 5), synced(45, 50)],
      ),
  },
  {
    name: 'an expired entry stays in the copy',
    rejectedBy: ['watch-marks'],
    tell: (isBad) => watched([expiring], [put(15, 'a', 5), synced(isBad ? 3_111 : 3_109, 3_200)]),
  },
  {
    name: 'an expired entry stays in the copy after the clocks agree again',
    rejectedBy: ['watch-marks'],
    tell: (isBad) => ({
      ...watched([expiring], [put(15, 'a', 5), synced(isBad ? 8_001 : 8_000, 8_100)]),
      clockDisputes: [{ beganMs: 50, endedMs: 5_000 }],
    }),
  },
  {
    name: 'an expired entry stays in the copy until the clocks begin to disagree',
    rejectedBy: ['watch-marks'],
    tell: (isBad) => ({
      ...watched([expiring], [put(15, 'a', 5), synced(4_000, 4_100)]),
      clockDisputes: [{ beganMs: isBad ? 3_110 : 3_109, endedMs: 5_000 }],
    }),
  },
  {
    name: 'a watch stays stale',
    rejectedBy: ['watch-converges'],
    tell: (isBad) =>
      watched([a], [put(15, 'a', 5), synced(16, 17), stale(18), ...(isBad ? [] : [synced(45, 50)])], {
        finals: [final(1, ['a', 5])],
      }),
  },
  {
    name: 'a write that repair has spread never arrives',
    rejectedBy: ['watch-converges'],
    tell: (isBad) =>
      watched([a, unacknowledged], [put(15, 'a', 5), ...(isBad ? [] : [put(40, 'b', 25)]), synced(45, 50)], {
        finals: [final(1, ['b', 25])],
      }),
  },
  {
    name: 'the copy keeps a key whose delete was purged',
    rejectedBy: ['watch-converges'],
    tell: (isBad) => ({
      ...watched(
        [a, write(20, 30, { stamps: [25], level: 'one' })],
        [put(15, 'a', 5), ...(isBad ? [] : [gone(40)]), synced(45, 50)],
        { finals: [final(1)] },
      ),
      purges: true,
    }),
  },
];
