import { expect, it } from '@jest/globals';

import { memberStatuses } from './member-statuses.js';

/** Asks member a, which answers at once, and member b, on virtual time. */
async function askBeside({ roundTripMs, answerMs }: { roundTripMs: number; answerMs: number }) {
  const sleepers: { atMs: number; wake: () => void }[] = [];
  let nowMs = 0;
  const sleep = (delayMs: number, signal: AbortSignal) =>
    new Promise<void>((wake, reject) => {
      sleepers.push({ atMs: nowMs + delayMs, wake });
      signal.addEventListener('abort', () => reject(signal.reason as Error));
    });
  const members = ['a', 'b'].map((id, index) => ({ id, number: index + 1, address: id }));
  const client = {
    describe: () => Promise.resolve({ members, partitions: [] }),
    async status(id: string, { signal }: { signal: AbortSignal }) {
      if (id === 'b') await sleep(answerMs, signal);
      return { id, roundTrips: [{ id: id === 'a' ? 'b' : 'a', roundTripMs }] };
    },
  };
  const asking = memberStatuses({
    client: client as never,
    io: { sleep },
    signal: new AbortController().signal,
  });
  await new Promise(setImmediate);
  const [first] = sleepers.toSorted((one, other) => one.atMs - other.atMs);
  nowMs = first!.atMs;
  first!.wake();
  return { ids: (await asking).map(({ member }) => member.id), waitedMs: nowMs };
}

it('hears a distant member, to which it must first connect', async () => {
  expect(await askBeside({ roundTripMs: 250, answerMs: 750 })).toMatchObject({ ids: ['a', 'b'] });
});

it('waits only briefly for a frozen member nearby', async () => {
  expect(await askBeside({ roundTripMs: 1, answerMs: Infinity })).toEqual({ ids: ['a'], waitedMs: 203 });
});
