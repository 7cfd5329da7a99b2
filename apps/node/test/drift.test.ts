import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { type InMemoryCluster, startInMemoryCluster } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const key = Buffer.from('key0');
let cluster: InMemoryCluster;

beforeEach(async () => {
  cluster = await startInMemoryCluster(3);
  await sleep(2_000);
});
afterEach(() => cluster.stop());

/** Writes through node a. An update runs there as if it had been forwarded. */
function write(
  kind: 'quorum' | 'linearizable' | 'all' | 'update',
  ttlMs: number,
  index = 0,
): Promise<unknown> {
  const key = Buffer.from(`key${index}`);
  const { coordinator } = cluster.node('a');
  if (kind !== 'update')
    return coordinator.put({ key, value: key, ttlMs, consistency: kind, wantPrevious: false });
  const update = { kind: 'increment', by: 1n, ttlMs } as const;
  return new Promise((resolve, reject) =>
    coordinator.submit.forwarded({ key, update }, {}, { resolve, reject }),
  );
}

describe.each(['quorum', 'linearizable', 'all', 'update'] as const)('rule *Clocks*: a write (%s)', (kind) => {
  it('is not acknowledged with a lifetime that a slow clock has shortened, and that clock is fenced', async () => {
    for (const id of ['b', 'c']) cluster.setDrift(id, 2_000);
    const [{ status }] = await Promise.allSettled([write(kind, 3_000)]);
    await sleep(20);
    const { serving } = await cluster.status('a');
    await sleep(2_000);
    const { found } = await cluster.node('b').coordinator.get({ key, consistency: 'quorum' });
    expect({ found, serving }).toEqual({ found: status === 'fulfilled', serving: false });
  });

  it('fails with a lifetime if the only other owner has restarted with a later time', async () => {
    for (const id of ['b', 'c']) await cluster.node(id).stop({ drainMs: 0 });
    cluster.setDrift('c', 10_000);
    await cluster.start('c');
    await sleep(5_000);
    await expect(write(kind, 8_000)).rejects.toMatchObject({ code: 'clock-drift' });
  });

  it.each(['b', 'c'])('succeeds with a lifetime while the clock of %s is fast', async (id) => {
    cluster.setDrift(id, 2_000);
    await expect(write(kind, 3_000)).resolves.toBeDefined();
  });
});

it.each(['quorum', 'linearizable', 'update'] as const)(
  'rule *Clocks*: a write (%s) without a lifetime succeeds while one owner is down and another is fast',
  async (kind) => {
    await cluster.node('c').stop({ drainMs: 0 });
    cluster.setDrift('b', 2_000);
    await expect(write(kind, 0)).resolves.toBeDefined();
  },
);

it('rule *Clocks*: only the write with a lifetime fails, and names the clocks, while the two owners that are up disagree', async () => {
  await cluster.node('c').stop({ drainMs: 0 });
  cluster.setDrift('b', 2_000);
  const results = await Promise.allSettled([0, 3_000, 0].map((ttlMs) => write('update', ttlMs)));
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  await expect(write('quorum', 3_000)).rejects.toMatchObject({
    code: 'clock-drift',
    outcome: 'unknown',
    message: expect.stringContaining('the clock of b is 2000 ms ahead of the clock of a'),
  });
});

describe.each(['quorum', 'linearizable', 'update'] as const)(
  'rule *Clocks*: while c is down, a write with a lifetime (%s)',
  (kind) => {
    /** Sets the clock of b ahead, lets c confirm the clock of a, and stops c. */
    async function confirmGap(gapMs: number): Promise<void> {
      cluster.setDrift('b', gapMs);
      await sleep(3_000);
      await cluster.node('c').stop({ drainMs: 0 });
    }
    const expectSuccess = () => expect(write(kind, 60_000)).resolves.toBeDefined();
    const expectRefusal = () => expect(write(kind, 60_000)).rejects.toMatchObject({ code: 'clock-drift' });

    it('succeeds beside an unconfirmed gap of a second, and fails beside a larger one', async () => {
      await confirmGap(0);
      cluster.setDrift('b', 1_000);
      await expectSuccess();
      cluster.setDrift('b', 1_010);
      await expectRefusal();
    });

    it('names both nodes and the gap if it fails on the node that is ahead', async () => {
      await confirmGap(0);
      cluster.setDrift('a', 3_000);
      await sleep(2_000);
      await expect(write(kind, 60_000)).rejects.toThrow('the clock of a is 3000 ms ahead of the clock of b');
    });

    it('succeeds until a confirmed gap has grown by more than 500 ms', async () => {
      await confirmGap(800);
      cluster.setDrift('b', 1_300);
      await expectSuccess();
      cluster.setDrift('b', 1_310);
      await expectRefusal();
    });

    it('succeeds after messages were so late that they showed no gap', async () => {
      await confirmGap(2_000);
      cluster.network.delay('b:1', 1_800);
      await sleep(5_000);
      cluster.network.delay('b:1', 0);
      await sleep(5_000);
      await expectSuccess();
    });

    it.each([
      ['succeeds', 30_000, expectSuccess],
      ['fails', 61_000, expectRefusal],
    ])('%s after the fast node was cut off for %i ms', async (_, cutMs, expectOutcome) => {
      await confirmGap(2_000);
      cluster.network.cutOff('b:1');
      await sleep(cutMs);
      cluster.network.heal('b:1');
      await sleep(5_000);
      await expectOutcome();
    });

    it('succeeds after the fast clock was partly corrected', async () => {
      await confirmGap(10_000);
      cluster.setClock('b', -7_000);
      await sleep(2_000);
      await expectSuccess();
    });

    it.each([0, 3_000])(
      'fails if the fast clock was corrected to a gap of %i ms, and the right one is then slow',
      async (gapMs) => {
        await confirmGap(10_000);
        cluster.setClock('b', gapMs - 10_000);
        await sleep(2_000);
        // To a, a clock of its own that stands still looks like one of b that runs fast.
        cluster.setDrift('b', 12_000);
        await expectRefusal();
      },
    );
  },
);

describe.each(['quorum', 'linearizable', 'all', 'update'] as const)(
  'rule *Clocks*: in five nodes, a write (%s)',
  (kind) => {
    const indexes = Array.from({ length: 20 }, (_, index) => index);

    beforeEach(async () => {
      await cluster.stop();
      cluster = await startInMemoryCluster(5);
      await sleep(2_000);
    });

    it('is not acknowledged by two slow owners once the third has told its time', async () => {
      for (const id of ['d', 'e']) await cluster.node(id).stop({ drainMs: 0 });
      cluster.setDrift('c', 10_000);
      // At ALL the third owner tells its time in its answer, and otherwise in its next probe.
      if (kind !== 'all') await sleep(2_000);
      const results = await Promise.allSettled(indexes.map((index) => write(kind, 8_000, index)));
      expect(results.filter(({ status }) => status === 'fulfilled')).toEqual([]);
    });

    it('succeeds from the moment at which two clocks are fast', async () => {
      for (const id of ['b', 'c']) cluster.setDrift(id, 10_000);
      await expect(Promise.all(indexes.map((index) => write(kind, 60_000, index)))).resolves.toBeDefined();
    });
  },
);

it('rule *Clocks*: two of four nodes set lifetimes while the third is fast and the fourth is down', async () => {
  await cluster.stop();
  cluster = await startInMemoryCluster(4);
  await sleep(2_000);
  await cluster.node('d').stop({ drainMs: 0 });
  cluster.setDrift('c', 10_000);
  for (let index = 0; index < 20; index += 1)
    await expect(write('quorum', 60_000, index)).resolves.toBeDefined();
});

it('rule *Clocks*: two fast owners stop no write with a lifetime once most clocks have confirmed the coordinator', async () => {
  await cluster.stop();
  cluster = await startInMemoryCluster(5);
  await sleep(2_000);
  const put = (id: string, index: number) =>
    cluster.node(id).coordinator.put({
      key: Buffer.from(`${id}${index}`),
      value: key,
      ttlMs: 60_000,
      consistency: 'quorum',
      wantPrevious: false,
    });
  for (const id of ['b', 'c']) cluster.setDrift(id, 30_000);
  await Promise.allSettled([put('b', 0), put('c', 0)]);
  await sleep(5_000);
  for (let index = 0; index < 30; index += 1) await expect(put('a', index)).resolves.toBeDefined();
});
