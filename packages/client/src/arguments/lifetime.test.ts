import { describe, expect, it } from '@jest/globals';

import { checkedLifetimeMs } from './lifetime.js';

const nowMs = 1_800_000_000_000;
const lifetimeOf = (lifetime: Parameters<typeof checkedLifetimeMs>[0]) =>
  checkedLifetimeMs(lifetime, () => nowMs);

describe('the lifetime of a value', () => {
  it('is for ever unless something else is said, also at a ttlMs of 0', () => {
    expect([{}, { ttlMs: 0 }, { ttlMs: undefined, expiresAtMs: undefined }].map(lifetimeOf)).toEqual([
      0, 0, 0,
    ]);
  });

  it('may be told by its end, and is over when that has passed', () => {
    expect([1, 0, -1, -nowMs].map((leftMs) => lifetimeOf({ expiresAtMs: nowMs + leftMs }))).toEqual([
      ...[1, undefined, undefined, undefined],
    ]);
  });

  it('may not be told in seconds, for which the value would be gone at once', () => {
    expect(() => lifetimeOf({ expiresAtMs: nowMs / 1_000 + 60 })).toThrow(/looks like seconds/);
  });
});
