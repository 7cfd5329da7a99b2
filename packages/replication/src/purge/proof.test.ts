import { describe, expect, it } from '@jest/globals';

import { at } from '../../test/model/core-harness.js';
import { isProven, isValid, missedByAll, type Report, witnessesAmong } from './proof.js';

const report = (change: Partial<Report> = {}): Report => ({
  ...{ floor: at(5), incarnations: [], suspects: new Set(), absent: [] },
  ...{ below: Uint32Array.of(1, 2), newerKeys: Uint32Array.of(3), ...change },
});
const proves = (...reports: (Report | undefined)[]) => isProven(0, reports, { owners: 3 });

describe('the proof of a purge round', () => {
  it('rule *Purge rounds*: needs the same digest of every owner, and none that is suspect', () => {
    expect(proves(report(), report(), report())).toBe(true);
    for (const third of [
      undefined,
      report({ below: Uint32Array.of(1, 9) }),
      report({ suspects: new Set([0]) }),
    ]) {
      expect(proves(report(), report(), third)).toBe(false);
    }
  });

  it('rule *Purge rounds*: ends with any news of a round or a loss', () => {
    const lost = [{ member: 2, incarnation: 3 }];
    expect(isValid(report({ incarnations: lost }), { purgeFloor: at(5), incarnations: lost })).toBe(true);
    expect(isValid(report(), { purgeFloor: at(6), incarnations: [] })).toBe(false);
    expect(isValid(report(), { purgeFloor: at(5), incarnations: lost })).toBe(false);
    expect(isValid(report({ incarnations: lost }), { purgeFloor: at(5), incarnations: [] })).toBe(false);
  });

  it('rule *Absent owners*: of two owners also needs the same keys above the floor', () => {
    const other = report({ newerKeys: Uint32Array.of(4) });
    expect([proves(report(), report(), other), proves(report(), other)]).toEqual([true, false]);
  });

  it('rule *Absent owners*: does without one owner of three, and no other', () => {
    expect(witnessesAmong([1, 2, 3], (member) => member === 3)).toEqual([1, 2]);
    expect(witnessesAmong([1, 2, 3], (member) => member > 1)).toEqual([1, 2, 3]);
    expect(witnessesAmong([1, 2], (member) => member === 2)).toEqual([1, 2]);
  });

  it.each([[[3]], [[3, 4]]])(
    'rule *Absent owners*: leaves out %j only if all others miss exactly these',
    (absent) => {
      const members = 2 + absent.length;
      const misses = report({ absent });
      expect(missedByAll([misses, report({ absent: absent.toReversed() })], members)).toEqual(absent);
      for (const other of [absent.slice(1), [...absent, 1], [...absent.slice(1), 1]])
        expect(missedByAll([misses, report({ absent: other })], members)).toEqual([]);
      expect(missedByAll([misses], members)).toEqual([]);
    },
  );

  it.each([[[3]], [[3, 4]]])(
    'rule *Absent owners*: does not leave out %j beside a suspect partition',
    (absent) => {
      const reports = [report({ absent }), report({ absent, suspects: new Set([7]) })];
      expect(missedByAll(reports, 2 + absent.length)).toEqual([]);
    },
  );
});
