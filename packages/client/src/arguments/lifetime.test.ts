import { describe, expect, it } from '@jest/globals';

import { ttlMsMax } from '../limits.js';
import { checkedLifetimeMs } from './lifetime.js';

const nowMs = 1_800_000_000_000;
const lifetimeOf = (lifetime: Parameters<typeof checkedLifetimeMs>[0]) =>
  checkedLifetimeMs(lifetime, () => nowMs);

describe('the lifetime of a value', () => {
  it('is unlimited without ttlMs and expiresAtMs', () => {
    expect([{}, { ttlMs: undefined }, { ttlMs: undefined, expiresAtMs: undefined }].map(lifetimeOf)).toEqual([
      0, 0, 0,
    ]);
  });

  it('is the time until expiresAtMs, and undefined once that time has come', () => {
    expect([1, 0, -1, -nowMs].map((leftMs) => lifetimeOf({ expiresAtMs: nowMs + leftMs }))).toEqual([
      ...[1, undefined, undefined, undefined],
    ]);
  });

  it('is cut to ttlMsMax if expiresAtMs lies slightly beyond it, and refused if far beyond', () => {
    expect([0, 1_000].map((moreMs) => lifetimeOf({ expiresAtMs: nowMs + ttlMsMax + moreMs }))).toEqual([
      ttlMsMax,
      ttlMsMax,
    ]);
    expect(() => lifetimeOf({ expiresAtMs: nowMs * 1_000 })).toThrow(/expiresAtMs/);
  });

  it('is refused if expiresAtMs is in seconds, because the value would expire at once', () => {
    expect(() => lifetimeOf({ expiresAtMs: nowMs / 1_000 + 60 })).toThrow(/looks like seconds/);
  });
});
