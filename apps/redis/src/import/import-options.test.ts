import { afterEach, expect, it, jest } from '@jest/globals';

import { importOptionsOf } from './import-options.js';

const optionsOf = (flags: string) =>
  importOptionsOf(['redis://source', '--dry-run', ...flags.split(' ')], {});

afterEach(() => void jest.restoreAllMocks());

it('kv-redis import refuses a second, different --match', () => {
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(() => optionsOf('--match a:* --match=b:*')).toThrow('--match was given twice with different values');
});

it('kv-redis import accepts the same --match twice, and takes the last of two --key-prefix', () => {
  expect(optionsOf('--match a:* --match a:* --key-prefix x: --key-prefix y:')).toMatchObject({
    match: 'a:*',
    keyPrefix: 'y:',
  });
});
