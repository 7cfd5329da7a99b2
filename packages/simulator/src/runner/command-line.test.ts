import { expect, it } from '@jest/globals';

import { deliberateBugs } from '../bugs/bug-table.js';
import { pastFailures } from '../plan/pairs.js';
import { profileNames } from '../plan/profiles.js';
import { readCommandLine, readComparisonCommandLine, readScenesCommandLine } from './command-line.js';

const read = (line: string) => readCommandLine(line.split(' '));

it('a full run has the past failures, and four seeds of every profile in turn', () => {
  const { pairs } = read('--full');
  expect(pairs.slice(0, pastFailures.length)).toEqual(pastFailures);
  const others = pairs.slice(pastFailures.length);
  expect(others.map(([profile]) => profile)).toEqual([1, 2, 3, 4].flatMap(() => profileNames));
  expect(new Set(others.map(([, seed]) => seed)).size).toBe(others.length);
});

it('a light run has the past failures, and the first seed of every profile', () => {
  const count = pastFailures.length + profileNames.length;
  expect(read('--full --light').pairs).toEqual(read('--full').pairs.slice(0, count));
});

it('--profile runs consecutive seeds of one profile, and lists the profiles if it is mistyped', () => {
  expect(read('--profile disks --from 58 --seeds 2').pairs.join(' ')).toBe('disks,58 disks,59');
  expect(() => read('--profile disk')).toThrow(/expected one of mixed, .*; got disk$/);
});

it('--only chooses scenes by a pattern or by their name, and lists the scenes if none matches', () => {
  const only = (pattern: string) => readScenesCommandLine(['--scenes', '--only', pattern]).scenes;
  expect(only('^healthy/(lan|six)')).toEqual(['healthy/lan', 'healthy/six']);
  expect(only('clock+120/zones/near')).toEqual(['clock+120/zones/near']);
  expect(() => only('helthy')).toThrow('helthy matches none of healthy/lan, ');
});

it('--against takes a range of seeds, of which --only keeps those with a matching situation', () => {
  const seedsOf = (line: string) => readComparisonCommandLine(`--against ../old ${line}`.split(' ')).seeds;
  expect(seedsOf('--from 5 --seeds 3')).toEqual([5, 6, 7]);
  const [pauses, others] = [seedsOf('--only cluster-pause'), seedsOf('--only ^(?!cluster-pause)')];
  expect(pauses.length + others.length).toBe(100);
  expect(() => seedsOf('--only helthy')).toThrow('helthy matches no situation of these 100 seeds');
});

it('four quarters in a row have each deliberate bug once', () => {
  const bugs = [7, 8, 9, 10].flatMap((quarter) => read(`--bugs --quarter ${quarter}`).bugs!);
  expect(bugs.map(({ name }) => name).sort()).toEqual(deliberateBugs.map(({ name }) => name).sort());
});
