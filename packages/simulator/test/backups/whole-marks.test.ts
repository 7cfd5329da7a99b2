/** What the whole marks of a continuous backup cost, and how often they come. The profile `whole-marks` judges them amid faults. */
import { afterEach, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';
import { Pause } from '@kv/replication';

import { moveToken, tearOf, transfer } from '../../src/backups/ledger.js';
import type { ZonedSurroundings } from '../../src/simulate/simulate.js';
import { simulateZones, type ZonesOptions } from '../simulate-zones.js';

type Step = (client: KvClient, surroundings: ZonedSurroundings) => Promise<unknown>;

interface Day extends Partial<Pick<ZonesOptions<unknown>, 'roundTripsMs' | 'zones'>> {
  /** Two clients repeat this without a rest. */
  readonly write: Step;
  /** Runs once beside the watch. */
  readonly meanwhile?: Step;
  readonly mayPause?: boolean;
  readonly prefix?: string;
  readonly durationMs?: number;
}

const near = { x: { y: 8, z: 8 }, y: { z: 8 } };
const transact: Step = (client, { random }) =>
  random.below(2) === 0 ? transfer(client, random) : moveToken(client, random.below(3));

afterEach(() => void jest.restoreAllMocks());

/** Watches on virtual time. Returns the marks, and how long each member paused each time. */
async function follow({
  write,
  meanwhile,
  mayPause = true,
  prefix = '',
  zones = ['x', 'y', 'z'],
  roundTripsMs = near,
  durationMs = 24_000,
}: Day) {
  const pausesMs = recordPauses();
  const marks: { atMs: number; lateMs: number; isWhole: boolean | undefined; isTorn: boolean }[] = [];
  const scenario = async (surroundings: ZonedSurroundings): Promise<void> => {
    const { clientIn, sleep, dateMs } = surroundings;
    const endMs = dateMs() + durationMs;
    const client = clientIn('x', {}, ['a']);
    const writers = [0, 1].map(async () => {
      while (dateMs() < endMs) await write(client, surroundings).catch(() => sleep(10));
    });
    const other = meanwhile?.(client, surroundings);
    const copy = new Map<string, string>();
    for await (const event of client.watch({ prefix, batched: true, wholeMarks: { mayPause } })) {
      if (event.type === 'put') copy.set(event.key, event.value!);
      if (event.type === 'gone') copy.delete(event.key);
      if (event.type !== 'synced') continue;
      if (dateMs() >= endMs) break;
      const { atMs, isWhole } = event;
      marks.push({ atMs, lateMs: dateMs() - atMs, isWhole, isTorn: tearOf(copy) !== undefined });
    }
    await Promise.all([...writers, other]);
  };
  await simulateZones({ zones, roundTripsMs, scenario });
  return { marks, whole: marks.filter(({ isWhole }) => isWhole), pausesMs };
}

function recordPauses(): number[] {
  const pausesMs: number[] = [];
  // oxlint-disable-next-line typescript/unbound-method -- the spy calls it on its own instance
  const { begin } = Pause.prototype;
  jest.spyOn(Pause.prototype, 'begin').mockImplementation(function (this: Pause) {
    const index = pausesMs.push(Infinity) - 1;
    const beforeMs = this.totals.durationMs;
    const end = begin.call(this);
    return () => {
      end();
      pausesMs[index] = Math.min(pausesMs[index]!, this.totals.durationMs - beforeMs);
    };
  });
  return pausesMs;
}

const gapsOf = (marks: readonly { atMs: number }[]): number[] =>
  marks.slice(1).map(({ atMs }, index) => atMs - marks[index]!.atMs);

it('gets a whole mark first, and then about every ten seconds, beside steady transactions', async () => {
  const { marks, whole } = await follow({ write: transact });
  expect(marks.some(({ isTorn }) => isTorn)).toBe(true);
  expect(marks[0]!.isWhole).toBe(true);
  expect(whole.map(({ isTorn }) => isTorn)).toEqual([false, false, false]);
  expect(Math.max(...gapsOf(whole))).toBeLessThan(11_000);
});

it('gets whole marks if the changed values need several pages', async () => {
  const large = 'x'.repeat(150_000);
  const { whole, pausesMs } = await follow({
    write: (client, around) =>
      Promise.all([transact(client, around), client.put(`large:${around.random.below(6)}`, large)]),
    roundTripsMs: { x: { y: 50, z: 50 }, y: { z: 50 } },
    durationMs: 14_000,
  });
  expect(pausesMs).toHaveLength(2 * 3);
  expect(whole.map(({ isTorn }) => isTorn)).toEqual([false, false]);
});

it('never pauses a cluster without transactions, even while a node dies and keys are contended', async () => {
  const { marks, whole, pausesMs } = await follow({
    write: (client, { random }) =>
      Promise.all([client.put(`key:${random.below(2)}`, 'x'), client.increment('sum')]),
    meanwhile: (_, { sleep, nodes }) => sleep(3_000).then(() => nodes[2]!.powerLoss()),
  });
  expect(pausesMs).toEqual([]);
  expect(marks.length).toBeGreaterThan(20);
  expect(whole).toEqual(marks);
});

it('never pauses with --no-pause, and gets whole marks once the transactions rest', async () => {
  let transactionsLeft = 100;
  const { marks, whole, pausesMs } = await follow({
    write: (client, around) => ((transactionsLeft -= 1) > 0 ? transact(client, around) : around.sleep(1_000)),
    mayPause: false,
  });
  expect(pausesMs).toEqual([]);
  expect([marks[1]!.isWhole, marks.at(-1)!.isWhole]).toEqual([false, true]);
  expect(whole.filter(({ isTorn }) => isTorn)).toEqual([]);
});

it('never pauses for a watch of a prefix', async () => {
  const { marks, pausesMs } = await follow({ write: transact, prefix: 'ledger:', durationMs: 3_000 });
  expect(pausesMs).toEqual([]);
  expect(new Set(marks.map(({ isWhole }) => isWhole))).toEqual(new Set([undefined]));
});

it('does not prolong a pause by waiting for a node that is known to be dead', async () => {
  const { whole, pausesMs } = await follow({
    write: transact,
    meanwhile: (_, { sleep, nodes }) => sleep(1_000).then(() => nodes[2]!.powerLoss()),
  });
  expect(whole).toHaveLength(3);
  // A round trip takes 8 ms of virtual time, and the grace for a silent member would add 20.
  expect(Math.max(...pausesMs)).toBeLessThan(20);
});

it('makes a cut while a change of the members waits for a node that has died', async () => {
  let during: object | undefined;
  const { pausesMs } = await follow({
    write: transact,
    zones: ['x', 'y', 'z', 'x'],
    mayPause: false,
    durationMs: 4_000,
    meanwhile: async (client, { sleep, nodes }) => {
      await client.changeMembers({ replicationFactor: 4 });
      await nodes[3]!.kill();
      await sleep(1_500);
      for await (const event of client.watch({ prefix: '', batched: true, wholeMarks: { mayPause: true } })) {
        if (event.type !== 'synced') continue;
        during = { isWhole: event.isWhole, isChanging: (await client.describe()).isChanging };
        return;
      }
    },
  });
  expect(pausesMs).toHaveLength(3);
  expect(during).toEqual({ isWhole: true, isChanging: true });
});

it('leaves no gap between the marks when it pauses distant regions', async () => {
  const { marks, whole } = await follow({
    write: transact,
    roundTripsMs: { x: { y: 150, z: 150 }, y: { z: 150 } },
  });
  expect(whole.length).toBeGreaterThanOrEqual(2);
  // A backup has a gap if a mark arrives more than three seconds after the time of the one before it.
  const reachesMs = gapsOf(marks).map((gapMs, index) => gapMs + marks[index + 1]!.lateMs);
  expect(Math.max(...reachesMs)).toBeLessThan(3_000);
});

it('lets exports have their turns between its pauses', async () => {
  const moments = new Set<number>();
  const { whole } = await follow({
    write: transact,
    meanwhile: async (client, { sleep }) => {
      for (let count = 0; count < 4; count += 1) {
        for await (const { momentMs } of client.export()) moments.add(momentMs);
        await sleep(5_100);
      }
    },
  });
  expect([moments.size, whole.length]).toEqual([4, 3]);
});
