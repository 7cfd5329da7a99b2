import { expect, it } from '@jest/globals';
import { KvError } from '@kv/client';

import { failureReply, overdue, partlyApplied } from './failures.js';

it('a command that was carried out in part does not say that nothing was written', () => {
  const error = new KvError('unavailable', 'down; nothing was written', { outcome: 'not-applied' });
  expect(partlyApplied(failureReply(error, { mayWrite: true })).error).toMatch(/^UNKNOWN .* down$/);
  expect(partlyApplied(overdue).error).not.toContain('the command was not carried out');
});

it('a read that fails together with a write does not say that it may take effect', () => {
  const error = new KvError('timeout', 'late; whether it takes effect is unknown', { outcome: 'unknown' });
  expect(failureReply(error, { mayWrite: false }).error).toBe('TRYAGAIN late');
});
