import { setImmediate } from 'node:timers/promises';

import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { manyUnderWayMin } from '../../limits/load.js';
import type { Waiter } from '../../operations/lifecycle/base-operation.js';
import { runMany } from './many.js';

it('a failed call leaves no unhandled rejection when the client drains after its end', async () => {
  const drain: PromiseWithResolvers<void> = Promise.withResolvers();
  const overloaded = new KvError('overloaded', 'too much', { outcome: 'not-applied' });
  const attempts = {
    backPressure: { needsDrain: true, drained: () => drain.promise },
    load: { operations: 0, bytes: 0 },
    options: { operationsMax: Infinity, bytesMax: Infinity },
    ended: 1_000,
    overload: {},
    begin: (_: unknown, waiter: Waiter<never>, place: number) =>
      queueMicrotask(() => waiter.reject(overloaded, place)),
  };
  const keys = Array.from({ length: manyUnderWayMin + 1 }, (_, index) => `k${index}`);
  const operationOf = () => ({ bounds: {}, bytes: 1 });
  const call = runMany(keys, { operation: 'putMany', isWrite: true, attempts, operationOf } as never);
  await expect(call).rejects.toMatchObject({ code: 'overloaded' });
  // Jest fails the test for any rejection that follows.
  drain.resolve();
  await setImmediate();
});
