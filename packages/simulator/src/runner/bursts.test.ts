import { describe, expect, it } from '@jest/globals';

import type { PlannedOperation } from '../plan/plan.js';
import { Bursts, type Sequence } from './bursts.js';

/** Time that moves when it is told to. */
function createTime() {
  const sleeping: { readonly atMs: number; readonly wake: () => void }[] = [];
  const time = {
    nowMs: 0,
    sequence: (node?: number): Sequence => ({
      node,
      sleep: (delayMs) =>
        new Promise((resolve) => sleeping.push({ atMs: time.nowMs + delayMs, wake: resolve })),
    }),
    async pass(toMs: number): Promise<void> {
      time.nowMs = toMs;
      for (const { atMs, wake } of sleeping) if (atMs <= toMs) wake();
      for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
    },
  };
  return time;
}

const get = { id: 1, kind: 'get', key: 'k' } as PlannedOperation;

describe('a burst', () => {
  it('wakes who sleeps, and lets nobody sleep long until it is over', async () => {
    const time = createTime();
    const bursts = new Bursts(time);
    const sequence = time.sequence();
    const woken: string[] = [];
    void bursts.pause(sequence, 1_000).then(() => woken.push('first'));
    await time.pass(10);
    expect(woken).toEqual([]);
    bursts.call(100);
    await time.pass(15);
    expect(woken).toEqual(['first']);
    void bursts.pause(sequence, 503).then(() => woken.push('second'));
    await time.pass(19);
    expect(woken).toEqual(['first', 'second']);
    await time.pass(200);
    void bursts.pause(sequence, 503).then(() => woken.push('third'));
    // The timer of an earlier pause, which the burst cut short, must not end the third pause.
    await time.pass(699);
    await time.pass(702);
    expect(woken).toEqual(['first', 'second']);
    await time.pass(703);
    expect(woken).toEqual(['first', 'second', 'third']);
  });

  it('is for whom it calls, and for what', () => {
    const time = createTime();
    const bursts = new Bursts(time);
    const kindFor = (sequence: Sequence): string => bursts.shaped(sequence, get).kind;
    bursts.call(100, { only: 'put', node: 2 });
    expect([2, 1, undefined].map((node) => kindFor(time.sequence(node)))).toEqual(['put', 'get', 'put']);
    time.nowMs = 100;
    expect(kindFor(time.sequence(2))).toBe('get');
  });
});

it.each([
  ['serial0', 'quorum'],
  ['k0', 'one'],
])('a burst turns a read of %s at ONE into a put at %s', (key, level) => {
  const bursts = new Bursts({ nowMs: 0 });
  bursts.call(10, { only: 'put' });
  const read = { kind: 'get', key, level: 'one' } as PlannedOperation;
  const shaped = bursts.shaped({ node: undefined, sleep: () => Promise.resolve() }, read);
  expect(shaped).toMatchObject({ kind: 'put', level });
});
