import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { type Directory, type DirectoryVerdict, judgeDirectory, newerDirectory } from './directory.js';

interface Step {
  readonly kind: keyof typeof often;
  readonly at: number;
  readonly from: number;
  readonly age: number;
}

const peers = [0, 1, 2];
/** These are the relative frequencies of the steps. A message that was sent may arrive at any time, and repeatedly. */
const often = { write: 4, show: 4, arrive: 8, tell: 6, restart: 1, restore: 1 };

function storyOf(kinds: readonly (keyof typeof often)[]): fc.Arbitrary<Step[]> {
  const kind = fc.constantFrom(...kinds.flatMap((name) => Array.from({ length: often[name] }, () => name)));
  const peer = fc.constantFrom(...peers);
  const step = fc.record({ kind, at: peer, from: peer, age: fc.nat(20) });
  return fc.array(step, { minLength: 20, maxLength: 60 });
}

/** Plays a story of one directory. `judged` hears each verdict on the running process, and whether a longer log was heard of. */
function play(
  story: readonly Step[],
  judged: (verdict: DirectoryVerdict, heardOfLonger: boolean) => void,
): void {
  let shown = { member: 3, incarnation: 1, id: 'aa', openingId: 1, logSequence: 0, openedSequence: 0 };
  const lengths = [0];
  const messages = [shown];
  const memories = new Map<number, Directory>();
  // For reference, this records the longest log of each opening that each peer has heard of, and forgets nothing.
  const heard = peers.map(() => new Map<number, number>());

  function learn(at: number, told: Directory, lengthsTold: Iterable<readonly [number, number]>): void {
    const known = memories.get(at);
    memories.set(at, known === undefined ? told : newerDirectory(known, told));
    for (const [openingId, logSequence] of lengthsTold) {
      heard[at]!.set(openingId, Math.max(logSequence, heard[at]!.get(openingId) ?? 0));
    }
  }
  function arrive(at: number, message: Directory): void {
    const { openingId, logSequence, openedSequence } = message;
    const verdict = judgeDirectory(message, memories.get(at));
    const heardOfLonger = [...heard[at]!].some(
      ([other, length]) => other !== openingId && length > openedSequence,
    );
    if (openingId === shown.openingId) judged(verdict, heardOfLonger);
    if (verdict === 'accepted') learn(at, message, [[openingId, logSequence]]);
  }
  function openWith(logSequence: number): void {
    shown = { ...shown, logSequence, openingId: shown.openingId + 1, openedSequence: logSequence };
  }

  for (const { kind, at, from, age } of story) {
    if (kind === 'write') {
      shown = { ...shown, logSequence: shown.logSequence + 1 };
      lengths.push(shown.logSequence);
    } else if (kind === 'show') messages.push(shown);
    else if (kind === 'arrive') arrive(at, messages.at(-1 - (age % messages.length))!);
    else if (kind === 'restart') openWith(shown.logSequence);
    else if (kind === 'restore') openWith(lengths.at(-1 - (age % lengths.length))!);
    else if (memories.has(from)) learn(at, memories.get(from)!, heard[from]!);
  }
}

const healthy = ['write', 'show', 'arrive', 'tell', 'restart'] as const;

describe('what peers remember of a data directory', () => {
  it('rule *Incarnations*: late, repeated and indirect news of a healthy member never look like a loss', async () => {
    let count = 0;
    const judged = (verdict: DirectoryVerdict): void => {
      count += 1;
      expect(verdict).toBe('accepted');
    };
    await fc.assert(
      fc.property(storyOf(healthy), (story) => play(story, judged)),
      { seed: 15, numRuns: 1_000 },
    );
    expect(count).toBeGreaterThan(5_000);
  });

  it('rule *Incarnations*: whoever heard of a longer log, from anybody, knows an older copy however long it is by now', async () => {
    const counts = { accepted: 0, outdated: 0 };
    const judged = (verdict: DirectoryVerdict, heardOfLonger: boolean): void => {
      counts[verdict] += 1;
      expect(verdict).toBe(heardOfLonger ? 'outdated' : 'accepted');
    };
    await fc.assert(
      fc.property(storyOf([...healthy, 'restore']), (story) => play(story, judged)),
      { seed: 15, numRuns: 1_000 },
    );
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(100);
  });
});
