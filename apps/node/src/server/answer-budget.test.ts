import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { answerBytesMax } from '../limits.js';
import { AnswerBudget } from './answer-budget.js';

it('clients that have fallen behind share one bound, and keep no value from the others', () => {
  const budget = new AnswerBudget({ timers: createManualTimers(createManualClock()) });
  const [first, second] = [{ unsentBytes: answerBytesMax / 2 }, { unsentBytes: answerBytesMax / 2 }];
  expect(budget.take(5_000, first)).toBeUndefined();
  expect(budget.take(5_000, second)).toMatchObject({ code: 'overloaded' });
  expect(budget.take(5_000, { unsentBytes: 0 })).toBeUndefined();
  expect(budget.take(2 ** 23, { unsentBytes: 0 })).toBeUndefined();
  first.unsentBytes = 0;
  expect(budget.take(5_000, second)).toBeUndefined();
});

it('clients with one large value each share that bound too', async () => {
  const timers = createManualTimers(createManualClock());
  const budget = new AnswerBudget({ timers });
  const valueBytes = answerBytesMax / 16;
  const readers = Array.from({ length: 16 }, () => ({ unsentBytes: 0 }));
  for (const reader of readers) expect(budget.take(valueBytes, reader)).toBeUndefined();
  await timers.advanceAsync(1);
  for (const reader of readers) reader.unsentBytes = valueBytes;
  expect(budget.take(valueBytes, { unsentBytes: 0 })).toMatchObject({ code: 'overloaded' });
  expect(budget.take(5_000, { unsentBytes: 0 })).toBeUndefined();
});
