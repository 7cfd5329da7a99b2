import { expect, it } from '@jest/globals';

import { errorTextOf } from './error-text.js';

it('names the errors inside an AggregateError and a SuppressedError in the first line', () => {
  const firstLine = (error: unknown) => errorTextOf(error).split('\n')[0];
  expect(firstLine(new AggregateError([new Error('a $& b'), 'c'], 'all failed'))).toBe(
    'AggregateError: all failed (Error: a $& b; c)',
  );
  expect(firstLine(new SuppressedError(new Error('no rollback'), new Error('declined'), 'both'))).toBe(
    'SuppressedError: both (Error: declined; Error: no rollback)',
  );
});

it('shows every nested error within the length, although an earlier one is long', () => {
  const inner = new AggregateError([new Error('x'.repeat(9_000)), new Error('b', { cause: 'no route' })]);
  const text = errorTextOf(new Error('fetch failed', { cause: inner }), 4_000);
  expect(text).toMatch(/fetch failed.*caused by Error: b.*caused by no route/s);
  expect(text.length).toBeLessThanOrEqual(4_000);
});

it('ends at a cycle, and leaves out the fields of an error', () => {
  const error = Object.assign(new Error('refused'), { errors: [{ password: 'secret' }] });
  error.cause = error;
  expect(errorTextOf(error)).toBe(error.stack);
});
