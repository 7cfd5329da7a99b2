import { expect, test } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { batchArrivalMs, publisherMemoryMs, publishWaitMs } from '../limits.js';
import { type Batch, Sequencer } from './sequencer.js';

const startMs = 1_000_000;

/** Returns a batch of gateway `g`. Unless `more` says otherwise, its time in milliseconds after the start is its number. */
function batch(number: number, previous: number, more: Partial<Batch> = {}): Batch {
  const idOf = (of: number) => ({ number: of, createdAtMs: of === 0 ? 0 : startMs + of });
  return {
    ...idOf(number),
    gateway: 'g',
    previous: idOf(previous),
    value: Buffer.of(),
    isCopy: false,
    ...more,
  };
}

function listening(...backlog: Batch[]) {
  const sequencer = new Sequencer({ gateway: 'own', number: 0 });
  expect(backlog.flatMap((each) => sequencer.accept(each))).toEqual([]);
  sequencer.mark(startMs);
  const accept = (each: Batch) => sequencer.accept(each).map(({ number }) => number);
  return { accept, mark: (afterMs: number) => sequencer.mark(startMs + afterMs) };
}

test('in any order of arrival, acknowledged batches are delivered once and in order, and failed ones at most once', () => {
  for (let seed = 0; seed < 500; seed += 1) {
    const random = createSeededRandom(seed);
    const acknowledged: number[] = [];
    const arrivals: Batch[] = [];
    for (let number = 1; number <= 12; number += 1) {
      const hasFailed = random.below(3) === 0;
      for (let copies = random.below(2) + Number(!hasFailed); copies > 0; copies -= 1)
        arrivals.splice(random.below(arrivals.length + 1), 0, batch(number, acknowledged.at(-1) ?? 0));
      if (!hasFailed) acknowledged.push(number);
    }
    const { accept, mark } = listening();

    const delivered = arrivals.flatMap(accept);

    expect([seed, delivered]).toEqual([seed, [...new Set(delivered)].sort((a, b) => a - b)]);
    expect([seed, delivered.filter((number) => acknowledged.includes(number))]).toEqual([seed, acknowledged]);
    expect([seed, mark(2 * batchArrivalMs)]).toEqual([seed, 'complete']);
  }
});

test('delivery begins behind the backlog, even if the listing has missed an earlier batch', () => {
  const { accept } = listening(batch(2, 1));

  expect([batch(1, 0), batch(4, 3), batch(3, 2)].map(accept)).toEqual([[], [], [3, 4]]);
});

test('the batch of a gateway that was silent for long does not wait for its expired predecessor', () => {
  const { accept, mark } = listening();
  mark(60_000);

  expect(accept(batch(60_002, 60_001))).toEqual([]);
  expect(accept(batch(60_001, 7))).toEqual([60_001, 60_002]);
});

test('a batch that comes again after its gateway was forgotten is not delivered again', () => {
  const { accept, mark } = listening();
  expect(accept(batch(1, 0))).toEqual([1]);

  mark(publisherMemoryMs + batchArrivalMs + 2);

  expect(accept(batch(1, 0))).toEqual([]);
});

test('a batch that is written again at the end of its time to wait is not delivered again', () => {
  const { accept, mark } = listening();
  expect(accept(batch(1, 0))).toEqual([1]);

  mark(publishWaitMs + batchArrivalMs + 1);

  expect(accept(batch(1, 0, { createdAtMs: startMs + 1 + publishWaitMs }))).toEqual([]);
});

test('a batch does not wait for one that expired before the listing, although an older one was listed', () => {
  const { accept } = listening(batch(1, 0));

  expect(accept(batch(3, 2, { previous: { number: 2, createdAtMs: startMs - 60_000 } }))).toEqual([3]);
});

test("this gateway's batches are delivered from the feed's start on, also before the first mark", () => {
  const sequencer = new Sequencer({ gateway: 'g', number: 1 });

  const delivered = [batch(3, 2), batch(1, 0), batch(2, 1)].flatMap((each) => sequencer.accept(each));

  expect(delivered.map(({ number }) => number)).toEqual([2, 3]);
});

test('a restored copy is delivered only in place of a missing batch of a known gateway', () => {
  const { accept } = listening();
  const copies = [batch(1, 0, { isCopy: true }), batch(2, 1, { isCopy: true })];

  expect(copies.map(accept)).toEqual([[], []]);
  expect([batch(1, 0), ...copies].map(accept)).toEqual([[1], [], [2]]);
});

test('a missing batch counts as lost once the horizon has passed it', () => {
  const { accept, mark } = listening();
  accept(batch(2, 1));

  expect([mark(batchArrivalMs), mark(batchArrivalMs + 2)]).toEqual(['complete', 'lost']);
});
