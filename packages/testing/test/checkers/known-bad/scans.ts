import type { History, Level, Scan, ScannedEntry, ScannedRange } from '../../../src/checkers/index.js';
import { history, read, type Told, v, write } from '../story.js';
import type { KnownBad } from './known-bad.js';

const a = write(0, 10, { value: 'a', stamps: [5] });
const b = write(20, 30, { value: 'b', stamps: [25] });

function entry(value: string, timestamp: number, key = 'k'): ScannedEntry {
  return { key, value, version: v(timestamp) };
}

const ofKeys = ['k1', 'k2', 'l'].map((key, index) => ({
  ...write(0, 10, { value: key, stamps: [index + 1] }),
  key,
}));

/** Builds a history in which all these keys exist and a scan returns them. */
function ranged(range: Partial<ScannedRange>, keys: readonly string[]): History {
  const entries = keys.map((key) => entry(key, ['k1', 'k2', 'l'].indexOf(key) + 1, key));
  return scanning(ofKeys, entries, { range: { prefix: '', after: '', reverse: false, ...range } });
}

function scanning(
  operations: readonly Told[],
  entries: readonly ScannedEntry[],
  words: {
    readonly beganMs?: number;
    readonly level?: Level;
    readonly complete?: boolean;
    readonly range?: ScannedRange;
  } = {},
): History {
  const { beganMs = 40, level = 'quorum', complete = true, range } = words;
  const scan: Scan = { id: 0, client: 3, level, range, beganMs, endedMs: 50, complete, entries };
  return { ...history(operations), scans: [scan] };
}

export const scans: readonly KnownBad[] = [
  {
    name: 'keys of a range come in another order',
    rejectedBy: ['scans'],
    tell: (isBad) => ranged({}, isBad ? ['k1', 'l', 'k2'] : ['k1', 'k2', 'l']),
  },
  {
    name: 'keys go up in a scan that goes down',
    rejectedBy: ['scans'],
    tell: (isBad) => ranged({ reverse: true }, isBad ? ['k1', 'k2', 'l'] : ['l', 'k2', 'k1']),
  },
  {
    name: 'a key of the prefix is left out, not one of another',
    rejectedBy: ['scans'],
    tell: (isBad) => ranged({ prefix: 'k' }, isBad ? ['k2'] : ['k1', 'k2']),
  },
  {
    name: 'a key has another prefix than was asked for',
    rejectedBy: ['scans'],
    tell: (isBad) => ranged({ prefix: 'k' }, isBad ? ['k1', 'k2', 'l'] : ['k1', 'k2']),
  },
  {
    name: 'a key does not lie behind the place where the scan began',
    rejectedBy: ['scans'],
    tell: (isBad) => ranged({ after: 'k2', reverse: true }, isBad ? ['k2', 'k1'] : ['k1']),
  },
  {
    name: 'a key comes twice',
    rejectedBy: ['scans'],
    tell: (isBad) => scanning([a], isBad ? [entry('a', 5), entry('a', 5)] : [entry('a', 5)]),
  },
  {
    name: 'a key that was there throughout is left out',
    rejectedBy: ['scans'],
    tell: (isBad) => scanning([a, b], isBad ? [] : [entry('b', 25)]),
  },
  {
    name: 'a key is left out by a scan that says that it came to its end',
    rejectedBy: ['scans'],
    tell: (isBad) => scanning([a], [], { complete: isBad }),
  },
  {
    name: 'a deleted key may be missing, another one not',
    rejectedBy: ['scans'],
    tell: (isBad) =>
      scanning([a, write(60, 70, { stamps: [65] }), write(isBad ? 52 : 42, 55, { stamps: [45] })], []),
  },
  {
    name: 'older than what was acknowledged before it began',
    rejectedBy: ['scans'],
    tell: (isBad) => scanning([a, b], [entry('a', 5)], { beganMs: isBad ? 40 : 25 }),
  },
  {
    name: 'older than what was read before it began',
    rejectedBy: ['scans'],
    tell: (isBad) => {
      const dying = write(20, Infinity, { value: 'b', stamps: [25], outcome: 'unknown' });
      return scanning([a, dying, read(31, 32, ['b', 25])], [isBad ? entry('a', 5) : entry('b', 25)]);
    },
  },
  {
    name: 'found expired before, and alive in it',
    rejectedBy: ['scans'],
    tell: (isBad) => {
      const put = write(0, 10, { value: 'a', stamps: [5], expires: true });
      return scanning([put, read(20, 30, 5)], isBad ? [entry('a', 5)] : []);
    },
  },
  {
    name: 'at ONE too only what was written',
    rejectedBy: ['scans'],
    tell: (isBad) => scanning([a, b], [entry(isBad ? 'c' : 'a', 5)], { level: 'one' }),
  },
  {
    name: 'what was not yet written',
    rejectedBy: ['scans'],
    tell: (isBad) => {
      const late = write(isBad ? 51 : 49, 60, { value: 'b', stamps: [55] });
      return scanning([a, late], [entry('b', 55)]);
    },
  },
];
