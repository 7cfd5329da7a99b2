import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { SoftTimeouts, type Waiting } from './soft-timeouts.js';

function setUp(delayMs = 0, isSlow = false) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const softTimeouts = new SoftTimeouts(50, { clock, timers, load: { delayMs, isSlow } });
  const over: number[] = [];
  const watch = (number: number): { isOver: boolean } & Waiting => {
    const waiting = { isOver: false, onSoftTimeout: () => void over.push(number) };
    softTimeouts.add(waiting, clock.monotonicMs());
    return waiting;
  };
  return { timers, softTimeouts, over, watch };
}

describe('softTimeouts', () => {
  it('is over for each after its time, in order, with one timer for all', () => {
    const { timers, over, watch } = setUp();
    watch(1);
    timers.advance(20);
    watch(2);
    watch(3);
    expect(timers.pending).toBe(1);
    timers.advance(29);
    expect(over).toEqual([]);
    timers.advance(1);
    expect(over).toEqual([1]);
    timers.advance(20);
    expect(over).toEqual([1, 2, 3]);
    expect(timers.pending).toBe(0);
  });

  it.each([
    [10, 'fast', 110],
    [1_000, 'fast', 300],
    [1, 'slow', 300],
  ])('waits longer while the event loop is delayed by %d ms on a %s node', (delayMs, speed, afterMs) => {
    const { timers, over, watch } = setUp(delayMs, speed === 'slow');
    watch(1);
    timers.advance(afterMs - 1);
    expect(over).toEqual([]);
    timers.advance(1);
    expect(over).toEqual([1]);
  });

  it('says nothing of those that ended, and sets no timer again for them', () => {
    const { timers, over, watch } = setUp();
    const first = watch(1);
    timers.advance(10);
    watch(2);
    first.isOver = true;
    timers.advance(50);
    expect(over).toEqual([2]);
    const last = watch(3);
    last.isOver = true;
    timers.advance(50);
    expect(over).toEqual([2]);
    expect(timers.pending).toBe(0);
  });

  it('watches over one that begins while another is told', () => {
    const { timers, softTimeouts, over } = setUp();
    const second = { isOver: false, onSoftTimeout: () => void over.push(2) };
    const first = {
      isOver: false,
      onSoftTimeout: () => {
        over.push(1);
        softTimeouts.add(second, 50);
      },
    };
    softTimeouts.add(first, 0);
    timers.advance(50);
    timers.advance(50);
    expect(over).toEqual([1, 2]);
  });

  it('tells many in a row, most of which ended, without mixing them up', () => {
    const { timers, over, watch } = setUp();
    const expected: number[] = [];
    for (let number = 0; number < 5_000; number += 1) {
      const waiting = watch(number);
      waiting.isOver = number % 7 !== 0;
      if (!waiting.isOver) expected.push(number);
      if (number % 100 === 0) timers.advance(1);
    }
    timers.advance(50);
    expect(over).toEqual(expected);
  });
});
