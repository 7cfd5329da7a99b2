import { expect, it } from '@jest/globals';
import { VitalsResponse } from '@kv/proto';

import { activityOf } from './activity.js';

/** Each call with how often it was made, and how often it failed. */
const after = (calls: Record<string, readonly [made: number, errors?: number]>) =>
  activityOf(
    VitalsResponse.create({
      operations: Object.entries(calls).map(([name, [made, errors = 0]]) => ({
        name,
        latencies: [made],
        errors,
      })),
    }),
  );

it('counts an operation once that takes two calls, and counts updates as writes', () => {
  expect(after({ replicaRead: [6], replicaWrite: [48] })).toMatchObject({ reads: 3, writes: 24 });
  expect(after({ ticket: [5], put: [4], set: [1] })).toMatchObject({ reads: 0, writes: 5 });
  expect(after({ putIf: [1], deleteIf: [1], increment: [1], touch: [1] })).toMatchObject({ writes: 4 });
});

it('counts a failed operation once, as a write and as an error', () => {
  expect(after({ replicaWrite: [2, 2], put: [1, 1] })).toMatchObject({ writes: 1, errors: 1 });
  expect(after({ ticket: [1, 1] })).toMatchObject({ writes: 1, errors: 1 });
});

it('counts no error for a refused ticket of one replica, since the client then asks a coordinator', () => {
  expect(after({ replicaTicket: [2, 1], ticket: [1], put: [1] })).toMatchObject({ writes: 1, errors: 0 });
});

it('counts a commit as a write, but not the question about its outcome', () => {
  expect(after({ commit: [3], fence: [2, 1] })).toMatchObject({ writes: 3, errors: 0 });
});
