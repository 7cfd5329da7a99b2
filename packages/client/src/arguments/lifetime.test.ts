import { describe, expect, it } from '@jest/globals';

import { ttlMsMax } from '../limits.js';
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

  it('may end as late as the longest time to live, and is cut to that', () => {
    expect([0, 1_000].map((moreMs) => lifetimeOf({ expiresAtMs: nowMs + ttlMsMax + moreMs }))).toEqual([
      ttlMsMax,
      ttlMsMax,
    ]);
    expect(() => lifetimeOf({ expiresAtMs: nowMs * 1_000 })).toThrow(/expiresAtMs/);
  });

  it('may not be told in seconds, for which the value would be gone at once', () => {
    expect(() => lifetimeOf({ expiresAtMs: nowMs / 1_000 + 60 })).toThrow(/looks like seconds/);
  });
});
