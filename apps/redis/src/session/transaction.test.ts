import { expect, test } from '@jest/globals';

import { Transaction } from './transaction.js';

test('a queued command does not keep its input', () => {
  const input = Buffer.from('PING');
  const transaction = new Transaction();
  transaction.open();
  transaction.queue([input], ([word]) => ({ steps: [], combine: () => word! }));

  input.fill(0);

  expect(transaction.take().commands[0]!().combine([])).toEqual(Buffer.from('PING'));
});
