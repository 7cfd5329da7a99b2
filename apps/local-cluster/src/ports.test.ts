import { expect, it } from '@jest/globals';

import { adviceFor } from './ports.js';

it('the advice for a forbidden port does not blame another process', () => {
  const forbidden = { reason: 'EACCES', flag: '--base-port' };
  expect(adviceFor(forbidden, 'win32')).toMatch(/^is reserved by Windows.*--base-port.*excludedportrange/);
  expect(adviceFor(forbidden, 'linux')).toBe(
    'cannot be listened on (EACCES): choose others with --base-port',
  );
});
