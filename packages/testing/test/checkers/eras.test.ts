import { describe, expect, it } from '@jest/globals';

import { check, erasOf, type Loss } from '../../src/checkers/index.js';
import { history, read, type Told, write } from './story.js';
import { put, synced, watched } from './watch-story.js';

const lossAt = (atMs: number, lostKey = 'k'): Loss => ({ atMs, includes: (key) => key === lostKey });

function objections(operations: readonly Told[], losses: readonly Loss[]): string[] {
  const violations = erasOf(history(operations), losses).flatMap((era) => check(era).violations);
  return [...new Set(violations.map(({ checker }) => checker))];
}

describe('a history with a loss', () => {
  const a = write(0, 10, { value: 'a', stamps: [5] });
  const b = write(20, 30, { value: 'b', stamps: [25] });
  const staleRead = read(50, 60, ['a', 5]);

  it('may lack writes from before the loss', () => {
    expect(objections([a, b, staleRead], [lossAt(40)])).toEqual([]);
  });

  it('may lack them in a read that was under way', () => {
    expect(objections([a, b, staleRead], [lossAt(55)])).toEqual([]);
  });

  it('must keep the writes of other keys', () => {
    expect(objections([a, b, staleRead], [lossAt(40, 'other')])).toEqual(['visible']);
  });

  it('must keep writes from after the loss', () => {
    expect(objections([a, b, staleRead], [lossAt(15)])).toEqual(['visible']);
  });

  it('is judged in full up to the loss, and between two losses', () => {
    expect(objections([a, b, staleRead], [lossAt(70)])).toEqual(['visible']);
    expect(objections([a, b, staleRead], [lossAt(15), lossAt(70)])).toEqual(['visible']);
  });

  it('lets a watch go back to what has survived, and only then', () => {
    const events = [put(35, 'b', 25), put(60, 'a', 5), synced(65, 70)];
    const violationsWith = (loss: Loss) =>
      erasOf(watched([a, b], events), [loss]).flatMap((era) => check(era).violations);
    expect(violationsWith(lossAt(40))).toEqual([]);
    for (const loss of [lossAt(40, 'other'), lossAt(80)])
      expect(violationsWith(loss).map(({ checker }) => checker)).toEqual(['watch-events', 'watch-marks']);
  });

  it('must not show what nobody wrote', () => {
    expect(objections([a, read(50, 60, ['x', 7])], [lossAt(55)])).toEqual(['no-phantom']);
  });
});
