import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { type Directory, isMistaken, isOldCopy, judgeDirectory, newerDirectory } from './directory.js';

const afterCrash = { wasAllSuspect: true, wasAllDamaged: false };

function opened(
  openingId: number,
  length: number,
  { incarnation = 1, sinceIncarnation = 1 } = {},
): Directory {
  const synced = { sinceIncarnation, openingId, sequence: 0, sequenceAtOthers: 0 };
  return { member: 1, incarnation, id: 'aa', openingId, logSequence: length, openedSequence: length, synced };
}

function grown(directory: Directory, logSequence: number, sequence: number): Directory {
  return { ...directory, logSequence, synced: { ...directory.synced!, sequence } };
}

function isRefused(shown: Directory, remembered: Directory | undefined, marks = afterCrash): boolean {
  return judgeDirectory(shown, remembered) === 'outdated' && isOldCopy(shown, remembered, marks);
}

describe('rule *Synced length*', () => {
  const remembered = grown(opened(1, 0), 100, 90);
  const snapshot = opened(2, 89, { incarnation: 3 });
  const noted = { member: 1, id: '', openingId: 0, logSequence: 0, openedSequence: 0 };

  it('accepts a power cut that has taken every unsynced batch', () => {
    expect(judgeDirectory(opened(2, 90, { incarnation: 3 }), remembered)).toBe('accepted');
  });

  it.each([
    ['nothing more', remembered],
    ['that another peer has accepted the copy, which has grown', grown(snapshot, 500, 500)],
    ['the new incarnation from a rebuild', { ...noted, incarnation: 3 }],
    ['that the member was left out', { ...noted, incarnation: 2 }],
    ['a later loss of the member', opened(3, 5, { incarnation: 3, sinceIncarnation: 3 })],
    ['a longer log from a peer of 0.17', { ...grown(snapshot, 500, 0), synced: undefined }],
  ])('finds a copy that lacks one synced batch, after hearing %s', (_, told) => {
    expect(isRefused(snapshot, newerDirectory(remembered, told))).toBe(true);
    expect(isRefused(snapshot, newerDirectory(told, remembered))).toBe(true);
  });

  it('forgets the length once the member has begun an incarnation for its loss', () => {
    const begun = opened(2, 5, { incarnation: 5, sinceIncarnation: 5 });
    expect(judgeDirectory(begun, remembered)).toBe('accepted');
    const restarted = opened(3, 5, { incarnation: 7, sinceIncarnation: 5 });
    expect(judgeDirectory(restarted, newerDirectory(remembered, begun))).toBe('accepted');
  });

  it('takes a log that damage has shortened for no old copy', () => {
    expect(isRefused(snapshot, remembered, { wasAllSuspect: true, wasAllDamaged: true })).toBe(false);
  });

  it('does not hold the length of one directory against another', () => {
    const emptied = { ...opened(2, 0, { incarnation: 3 }), id: 'bb' };
    expect(judgeDirectory(emptied, remembered)).toBe('accepted');
    expect(judgeDirectory(emptied, newerDirectory(remembered, emptied))).toBe('accepted');
  });

  it('believes an objection of a peer that remembers no opening of the whole log', () => {
    expect(isMistaken({ ...remembered, openingId: 0 }, grown(opened(2, 89), 200, 200))).toBe(false);
  });

  it('takes no restart or power cut for an old copy, whichever release shows or passes on the lengths', async () => {
    const kinds = ['write', 'write', 'sync', 'show', 'show', 'tell', 'kill', 'cut'] as const;
    const step = fc.record({
      kind: fc.constantFrom(...kinds),
      at: fc.nat(2),
      age: fc.nat(3),
      isByOlderRelease: fc.boolean(),
    });
    let shortened = 0;
    const story = fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
      let own = opened(1, 0);
      let syncedLength = 0;
      const sent = [own];
      const memories: Directory[] = [own, own, own];
      for (const { kind, at, age, isByOlderRelease } of steps) {
        const { openingId, logSequence, incarnation, synced } = own;
        if (kind === 'write') own = { ...own, logSequence: logSequence + 1 };
        else if (kind === 'sync') own = grown(own, logSequence, (syncedLength = logSequence));
        else if (kind === 'show') sent.push(own);
        else if (kind === 'kill') own = opened(openingId + 1, logSequence, { ...synced, incarnation });
        else if (kind === 'cut') {
          // A power cut begins no incarnation if all partitions are suspect already.
          const next = incarnation + 2 * (age % 2);
          const sinceIncarnation = isByOlderRelease && next > incarnation ? next : synced!.sinceIncarnation;
          own = opened(openingId + 1, syncedLength, { incarnation: next, sinceIncarnation });
          if (syncedLength < logSequence) shortened += 1;
        }
        const told = kind === 'tell' ? memories[age % 3]! : sent.at(-1 - (age % sent.length))!;
        memories[at] = newerDirectory(
          memories[at]!,
          isByOlderRelease ? { ...told, synced: undefined } : told,
        );
        expect(isRefused(own, memories[at])).toBe(false);
      }
    });
    await fc.assert(story, { seed: 15, numRuns: 200 });
    expect(shortened).toBeGreaterThan(200);
  });
});
