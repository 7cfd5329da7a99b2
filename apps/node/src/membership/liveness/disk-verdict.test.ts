import { expect, it } from '@jest/globals';

import { slowDiskRecoveryMs } from '../../limits.js';
import { DiskVerdict } from './disk-verdict.js';

const fast = { syncMs: 10, isDiskSlow: false };
const hiccup = { syncMs: 120, isDiskSlow: false };
const slow = { syncMs: 150, isDiskSlow: true };

/** Returns a function that judges one more test of the disk, beside peers that all have the given disk. */
function start() {
  const verdict = new DiskVerdict();
  let [nowMs, slowForMs] = [0, 0];
  return (syncMs: number, peer: typeof fast, { times = 1, pauseMs = 0 } = {}) => {
    for (let count = 0; count < times; count += 1) {
      nowMs += pauseMs + syncMs;
      slowForMs = syncMs < 100 ? 0 : slowForMs + syncMs;
      verdict.judge({ syncMs, slowForMs }, (counts) => counts(peer), nowMs);
    }
    return verdict;
  };
}

it('one slow sync of a peer neither restarts the comparison nor ends the sickness', () => {
  const test = start();
  test(150, fast, { times: 4 });
  expect(test(150, hiccup)).toMatchObject({ isSick: false, isComparing: true });
  expect(test(150, fast)).toMatchObject({ isSick: true, isComparing: false });
  expect(test(150, hiccup).isSick).toBe(true);
  expect(test(150, slow).isSick).toBe(false);
});

it('a disk that recovers a moment after the others does not make its node sick', () => {
  const test = start();
  test(500, slow, { times: 20 });
  expect(test(500, fast)).toMatchObject({ isSick: false, isComparing: true });
  expect(test(1, fast)).toMatchObject({ isSick: false, isComparing: false });
});

it('stops the extra tests beside peers that are nearly as slow', () => {
  expect(start()(110, { syncMs: 90, isDiskSlow: false }, { times: 30 })).toMatchObject({
    isSick: false,
    isComparing: false,
  });
});

it('slow peers stand in for a disk that is more than ten times slower', () => {
  expect(start()(1_500, slow).isSick).toBe(false);
  expect(start()(1_600, slow).isSick).toBe(true);
});

it('ends the sickness once the disk has been fast for the whole time of recovery', () => {
  const test = start();
  test(800, fast);
  expect(test(1, fast, { pauseMs: slowDiskRecoveryMs - 2 }).isSick).toBe(true);
  expect(test(1, fast).isSick).toBe(false);
});
