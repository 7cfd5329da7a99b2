/** The packed keys and entries of atomic reads. */
import { equal } from 'node:assert/strict';

import { packEntries, packKeys, unpackEntries, unpackKeys } from '@kv/proto';

import { edges, mutate, some, someBytes } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';

const version = { timestamp: 2 ** 41, node: 65_537 };

/** Keys that are accepted must account for every byte, so that none is lost or made up. */
export const packedKeys: Target = {
  cases: 20_000,
  run(random) {
    const sent = some(random, () => ({
      key: someBytes(random),
      omitsValue: random.pick([true, false, version]),
    }));
    const bytes = mutate(packKeys(sent), random);
    const read = unlessRefused(
      () => unpackKeys(bytes, 1_024),
      (error) => error instanceof RangeError,
    );
    if (read !== undefined) equal(packKeys(read).length, bytes.length);
    return read !== undefined;
  },
};

export const packedEntries: Target = {
  cases: 20_000,
  run(random) {
    const sent = some(random, () => {
      const value = random.pick([undefined, someBytes(random)]);
      const valueBytes = value?.length ?? random.pick([undefined, 7]);
      return { value, valueBytes, version, expiresAtMs: random.pick(edges) };
    });
    const bytes = Buffer.from(mutate(packEntries(sent), random));
    const read = unpackEntries(bytes);
    if (read !== undefined) equal(packEntries(read).length, bytes.length);
    return read !== undefined;
  },
};
