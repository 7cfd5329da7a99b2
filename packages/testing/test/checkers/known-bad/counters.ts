import { read } from '../story.js';
import { add, mixed, tried, update } from '../update-story.js';
import type { KnownBad } from './known-bad.js';

const first = update(0, 1, { request: add(5), tries: [tried('nothing', ['5', 1])] });

export const counters: readonly KnownBad[] = [
  {
    name: 'a sum lacks an acknowledged increment',
    rejectedBy: ['counters', 'compare-and-set', 'visible', 'linearizable'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, { request: add(2), tries: [tried(['5', 1], ['7', 15])] }),
        read(isBad ? 30 : 19, 31, ['5', 1]),
      ]),
  },
  {
    name: 'a sum has more than all increments, known and unknown',
    rejectedBy: ['counters', 'compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, {
          request: add(2),
          tries: [tried(['5', 1], ['7', 12]), tried(['7', 12], ['9', 14])],
          told: 'unknown',
        }),
        read(30, 31, isBad ? ['9', 14] : ['7', 12]),
      ]),
  },
  {
    name: 'a sum has a decrement twice',
    rejectedBy: ['counters', 'compare-and-set'],
    tell: (isBad) =>
      mixed([first, update(10, 20, { request: add(-2), tries: [tried(['5', 1], [isBad ? '1' : '3', 12])] })]),
  },
];
