import { expect, it } from '@jest/globals';

import { judgeOverload, type OverloadFigures } from './judge-overload.js';
import type { LoadFigures } from './load.js';

const refusal = { outcome: 'not-applied', message: 'the cluster is overloaded' };
const calm: LoadFigures = { inFlight: 10, succeeded: 99, failures: [], perSecond: 100, latencyMsMax: 20 };
const burst: LoadFigures = { ...calm, inFlight: 263, succeeded: 262, failures: [refusal], perSecond: 70 };
const sound: OverloadFigures = {
  ...{ before: calm, calm, burst, bystander: calm, after: { ...calm, latencyMsMax: 40 } },
  ...{ clients: 1, updatedBytes: 0, waveBytes: 0, reruns: 0, wrongKeys: [], incidents: [] },
};

it('accepts a cluster that refuses the excess, and just keeps every bound', () => {
  expect(judgeOverload(sound)).toEqual([]);
});

it.each([
  [100, 60_000, 45, 0],
  [100, 60_000, 43, 1],
  [20, 60_000, 60, 1],
  [100, 20_000, 60, 1],
])(
  'finds for %i clients with %i in flight at %i %% of the rate %i faults',
  (clients, inFlight, perSecond, faults) => {
    const messages = judgeOverload({ ...sound, clients, burst: { ...burst, inFlight, perSecond } });
    expect(messages).toEqual(Array(faults).fill(expect.stringContaining('the rate fell')));
  },
);

it.each([
  [100, 60, 0],
  [100, 56, 1],
  [20, 60, 1],
])(
  'finds for %i clients that update large values at %i %% of the rate %i faults',
  (clients, perSecond, faults) => {
    const messages = judgeOverload({
      ...sound,
      clients,
      updatedBytes: 200_000,
      burst: { ...burst, perSecond },
    });
    expect(messages).toEqual(Array(faults).fill(expect.stringContaining('the rate fell')));
  },
);

it.each([
  [100, 42, 0],
  [100, 40, 1],
  [20, 42, 1],
])('finds for a short burst of %i clients at %i %% of the rate %i faults', (clients, perSecond, faults) => {
  const messages = judgeOverload({ ...sound, clients, burst: { ...calm, succeeded: 70, perSecond } });
  expect(messages).toEqual(Array(faults).fill(expect.stringContaining('the rate fell')));
});

it.each([
  [20, 100, 1_048_576, 0],
  [20, 100, 200_000, 1],
  [20, 10, 1_048_576, 1],
  [1, 100, 1_048_576, 1],
])(
  'finds for a slow wave of %i clients with %i updates of %i bytes %i faults',
  (clients, inFlight, waveBytes, faults) => {
    const slow = { ...burst, inFlight, perSecond: 10 };
    const messages = judgeOverload({ ...sound, clients, waveBytes, burst: slow });
    expect(messages).toEqual(Array(faults).fill(expect.stringContaining('the rate fell')));
  },
);

it.each<[string, Partial<OverloadFigures>]>([
  [
    '1 of 263 operations ended unknown',
    { burst: { ...burst, failures: [{ ...refusal, outcome: 'unknown' }] } },
  ],
  [
    'without saying "overloaded", such as: late',
    { burst: { ...burst, failures: [{ ...refusal, message: 'late' }] } },
  ],
  ['from 100.0 a second with 10 in flight to 66.0', { burst: { ...burst, perSecond: 66 } }],
  ['fits into 3743 ms', { burst: { ...burst, succeeded: 261 } }],
  ['failed on the idle cluster', { before: burst }],
  ['failed in the calm phase', { calm: { ...calm, failures: [refusal] } }],
  ['of the bystander failed', { bystander: burst }],
  ['failed after the burst', { after: burst }],
  ['20 ms before the burst, and 41 ms', { after: { ...calm, latencyMsMax: 41 } }],
  ['ran again 2 times', { reruns: 2 }],
  ['a holds 2 instead of 1', { wrongKeys: ['a holds 2 instead of 1'] }],
  ['lost its lock', { incidents: ['the bystander lost its lock'] }],
])('objects with "%s"', (message, change) => {
  expect(judgeOverload({ ...sound, ...change })).toEqual([expect.stringContaining(message)]);
});
