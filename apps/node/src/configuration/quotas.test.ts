import { expect, test } from '@jest/globals';

import { expectQuotas } from './quotas.js';

test('quotas take units, and their prefixes may have an equals sign', () => {
  expect(expectQuotas('a=b:=2G,c:=1KiB')).toEqual({ value: { 'a=b:': 2e9, 'c:': 1024 } });
});
