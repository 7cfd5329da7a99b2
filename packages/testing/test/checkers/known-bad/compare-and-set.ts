import { read, type Told, v, write } from '../story.js';
import { add, mixed, putIf, refused, tried, update } from '../update-story.js';
import type { KnownBad } from './known-bad.js';

const first = write(0, 1, { value: '1', stamps: [5] });
const touch = { kind: 'touch', ttlMs: 0 } as const;

/** An update passes over an acknowledged ticket. Only a write like `overwrite` excuses that (rule *Expired tickets*). */
const passedOver = [
  first,
  update(10, 20, { request: add(1), tries: [tried(['1', 5], ['2', 15])] }),
  write(14, 19, { value: '70', stamps: [12], level: 'linearizable' }),
];
const plain = { value: '9', stamps: [18], client: 3 };
const overwrite = write(13, 25, plain);

export const compareAndSet: readonly KnownBad[] = [
  {
    name: 'two updates succeed on one version',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, { request: putIf('a', 5), tries: [tried(['1', 5], ['a', 15])] }),
        update(11, 21, {
          request: putIf('b', 5),
          tries: [tried(['1', 5], ['b', 14])],
          ...(!isBad && { told: refused(['a', 15]) }),
        }),
      ]),
  },
  {
    name: 'an update passes over a put that was acknowledged meanwhile, which only a write at ONE may suffer',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, { request: add(1), tries: [tried(['1', 5], ['2', 15])] }),
        write(11, 19, { value: '70', stamps: [12], level: isBad ? 'quorum' : 'one' }),
      ]),
  },
  {
    name: 'an update passes over an acknowledged ticket, and nothing overwrites the update',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) => mixed(isBad ? passedOver : [...passedOver, overwrite]),
  },
  {
    name: 'an update passes over an acknowledged ticket, and the plain write lies below the update',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([...passedOver, write(13, 25, { ...plain, stamps: [isBad ? 14 : 18], outcome: 'unknown' })]),
  },
  {
    name: 'an update passes over an acknowledged ticket, and only another update replaces it',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        ...passedOver,
        isBad ? update(13, 25, { request: add(1), tries: [tried(['2', 15], ['3', 18])] }) : overwrite,
      ]),
  },
  {
    name: 'an overwritten ticket that an update has passed over is read',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) => mixed([...passedOver, overwrite, read(14, 16, isBad ? ['70', 12] : ['1', 5])]),
  },
  {
    name: 'the write that overwrites a passed ticket begins after that ticket was acknowledged',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) => mixed([...passedOver, write(isBad ? 20 : 18, 25, plain)]),
  },
  {
    name: 'the write that overwrites a passed ticket has ended before that ticket began',
    rejectedBy: ['compare-and-set', 'later-wins'],
    tell: (isBad) => mixed([...passedOver, write(12, isBad ? 13 : 15, plain)]),
  },
  {
    name: 'an update passes over an acknowledged write at QUORUM, which no later write excuses',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        ...passedOver.slice(0, 2),
        write(14, 19, { value: '70', stamps: [12], level: isBad ? 'quorum' : 'linearizable' }),
        overwrite,
      ]),
  },
  {
    name: 'a touch undoes an acknowledged delete',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, { request: touch, tries: [tried(['1', 5], ['1', 15])] }),
        write(11, 19, { stamps: [isBad ? 12 : 16] }),
      ]),
  },
  {
    name: 'a touch takes effect twice',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, {
          request: touch,
          tries: [tried(['1', 5], ['1', 12]), tried(['1', isBad ? 12 : 5], ['1', 15])],
        }),
      ]),
  },
  {
    name: 'a key is created twice, which takes a purged delete in between',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) => ({
      ...mixed([
        update(10, 20, { request: putIf('a', 'absent'), tries: [tried('nothing', ['a', 12])] }),
        write(10, 30, { stamps: [isBad ? 11 : 13], outcome: 'unknown' }),
        update(11, 21, { request: putIf('b', 'absent'), tries: [tried('nothing', ['b', 14])] }),
      ]),
      purges: true,
    }),
  },
  {
    name: 'applied though the key had another version',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, { request: putIf('a', isBad ? 4 : 5), tries: [tried(['1', 5], ['a', 15])] }),
      ]),
  },
  {
    name: 'refused though the key had that version',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([first, update(10, 20, { request: putIf('a', isBad ? 5 : 4), told: refused(['1', 5]) })]),
  },
  {
    name: 'a try takes effect after its update was refused',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        update(0, 20, {
          request: putIf('a', 'absent'),
          tries: [tried('nothing', ['a', 3]), tried(6, ['a', 9])],
          told: isBad ? refused(['1', 5]) : 'unknown',
        }),
        first,
        write(2, 3, { stamps: [6] }),
        read(30, 31, ['a', 9]),
      ]),
  },
  {
    name: 'an increment of unknown outcome counts twice',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, {
          request: add(1),
          tries: [
            tried(['1', 5], ['2', 12]),
            isBad ? tried(['2', 12], ['3', 14]) : tried(['1', 5], ['2', 14]),
          ],
          told: 'unknown',
        }),
        read(30, 31, [isBad ? '3' : '2', 14]),
      ]),
  },
  {
    name: 'a write takes effect again over an update, which only QUORUM allows',
    rejectedBy: ['compare-and-set', 'once'],
    tell: (isBad) =>
      mixed([
        write(0, 30, { value: '1', stamps: [5, 25], level: isBad ? 'linearizable' : 'quorum' }),
        update(10, 20, { request: add(1), tries: [tried(['1', 5], ['2', 15])] }),
        read(11, 40, ['1', 25]),
      ]),
  },
  {
    name: 'the version of an update is below the one that it replaced',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        write(0, 30, { value: '1', stamps: [15] }),
        update(10, 20, { request: add(1), tries: [tried(['1', 15], ['2', isBad ? 12 : 16])] }),
      ]),
  },
  {
    name: 'an increment tells another sum than it wrote',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, {
          request: add(1),
          tries: [tried(['1', 5], ['2', 15])],
          told: { kind: 'applied', version: v(15), sum: isBad ? 3n : 2n },
        }),
      ]),
  },
  {
    name: 'a put that is to keep the expiry moves it',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        write(0, 1, { value: '1', stamps: [5], expires: true }),
        update(10, 20, {
          request: putIf('a', 5, 'kept'),
          tries: [tried(['1', 5, 900], ['a', 15, isBad ? 910 : 900])],
        }),
      ]),
  },
  {
    name: 'a lease that an update found expired lives again',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        write(0, 1, { value: '1', stamps: [5], expires: true }),
        update(10, 20, { request: touch, told: refused() }),
        read(isBad ? 30 : 19, 31, ['1', 5]),
      ]),
  },
  {
    name: 'a touch prolongs an entry that a read has found expired meanwhile',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        write(0, 1, { value: '1', stamps: [5], expires: true }),
        update(10, 20, { request: touch, tries: [tried(['1', 5, 12], ['1', 11])] }),
        read(13, 14, isBad ? 5 : ['1', 5]),
      ]),
  },
  {
    name: 'not found, by a delete that an update has passed over',
    rejectedBy: ['compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        write(2, 3, { stamps: [isBad ? 7 : 17], outcome: 'unknown', client: 3 }),
        read(4, 5, 'untold'),
        update(3, 20, { request: add(1), tries: [tried(['1', 5], ['2', 15])] }),
      ]),
  },
  {
    name: "an unacknowledged put expires earlier than its node's drifting clock explains",
    rejectedBy: ['compare-and-set'],
    tell: (isBad) => ({
      ...mixed([
        first,
        update(2, 3, { request: putIf('b', 'absent'), told: refused(['1', 5]) }),
        {
          ...write(10, 20, { value: 'a', stamps: [15], outcome: 'unknown', expires: true }),
          ttlMs: 1_000,
        } as Told,
        read(30, isBad ? 609 : 610, 'untold'),
      ]),
      expiryToleranceMs: 100,
      drifts: [{ member: 0, beganMs: 0, endedMs: 50, errorMs: 300 }],
    }),
  },
  {
    name: 'a strong scan lists a try that never takes effect',
    rejectedBy: ['compare-and-set', 'monotonic', 'once'],
    tell: (isBad) => ({
      ...mixed([
        first,
        update(2, 3, { request: putIf('b', 'absent'), told: refused(['1', 5]) }),
        update(10, 20, { request: putIf('a', 5), tries: [tried(['1', 5], ['a', 15])], told: 'unknown' }),
        read(40, 41, ['1', 5]),
      ]),
      scans: [
        {
          ...{ id: 0, client: 4, level: isBad ? 'quorum' : 'one', beganMs: 30, endedMs: 31, complete: true },
          entries: [{ key: 'k', value: 'a', version: v(15) }],
        },
      ],
    }),
  },
  {
    name: 'an update that was answered "not applied" is read',
    rejectedBy: ['honest-outcome', 'compare-and-set'],
    tell: (isBad) =>
      mixed([
        first,
        update(10, 20, {
          request: add(1),
          tries: [tried(['1', 5], ['2', 15])],
          told: isBad ? 'not-applied' : 'unknown',
        }),
        read(30, 31, ['2', 15]),
      ]),
  },
];
