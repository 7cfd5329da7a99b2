import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { isStartFailure, StartFailure } from './errors.js';

it('an error with another reason is no failure of the start, for which it would have no exit code', () => {
  expect(isStartFailure(new StartFailure('address', 'the port is taken'))).toBe(true);
  expect(isStartFailure(new KvError('memory-full', 'full', { reason: 'quota-full' }))).toBe(false);
});
