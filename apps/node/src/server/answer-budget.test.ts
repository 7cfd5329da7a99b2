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
  first.unsentBytes = 0;
  expect(budget.take(5_000, second)).toBeUndefined();
});
