import { cachedDataVersionTag, setFlagsFromString } from 'node:v8';

import { expect, it } from '@jest/globals';

import { setHeapGrowth } from './heap-growth.adapter.js';

it('sets a flag that this version of V8 knows, unless the operator has given it', () => {
  // Another test file may have set the flag in this process.
  setFlagsFromString('--heap-growing-percent=0');
  // The tag is a hash of the version of V8 and the values of its flags.
  const before = cachedDataVersionTag();
  setHeapGrowth({ execArgv: ['--trace-gc', '--heap_growing_percent=50'] });
  expect(cachedDataVersionTag()).toBe(before);
  setHeapGrowth({ execArgv: ['--trace-gc'] });
  expect(cachedDataVersionTag()).not.toBe(before);
});
