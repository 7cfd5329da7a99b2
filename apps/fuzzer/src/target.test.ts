import { expect, it } from '@jest/globals';

import { mutate } from './mutate.js';
import { fuzz, type Target } from './target.js';

it('finds a decoder that trusts a length, and repeats the case by its seed', async () => {
  const trusting: Target = {
    cases: 1_000,
    run(random) {
      const bytes = mutate(Buffer.from([3, 1, 2, 3]), random);
      return bytes.length > 0 && bytes.readUInt8(bytes[0]) === 3;
    },
  };
  const failure = (await fuzz(trusting, 1)).failures.at(-1)!;
  expect(failure.error).toMatchObject({ code: 'ERR_OUT_OF_RANGE' });
  expect((await fuzz({ ...trusting, cases: 1 }, failure.seed)).failures).toEqual([failure]);
});
