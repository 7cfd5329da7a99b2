import { describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';
import { ReplicaUnreachable, type UpdateRequest, type UpdateResult } from '@kv/replication';
import { createManualClock } from '@kv/testing';

import { StepBatches, type StepBatchesPorts } from './step-batches.js';

const id = { timestamp: timestampOf(1.8e12), node: 1, salt: 0 };
const result: UpdateResult = { before: { value: undefined, version: id, expiresAtMs: 0 }, after: undefined };

function createSender(
  answer: (steps: readonly UpdateRequest[]) => ReturnType<StepBatchesPorts['forwardMany']>,
) {
  const calls: string[] = [];
  const batches = new StepBatches({
    clock: createManualClock(),
    forwardOne: (member, { key }) => {
      calls.push(`${key[0]!} to ${member}`);
      return Promise.resolve(result);
    },
    forwardMany: (member, steps) => {
      calls.push(`${steps.length} steps to ${member}`);
      return answer(steps);
    },
  });
  const prepare = (member: number, count = 4): Promise<UpdateResult[]> => {
    const update = { kind: 'prepare', id, value: undefined, ttlMs: 0 } as const;
    const keys = Array.from({ length: count }, (_, index) => Uint8Array.of(index));
    return Promise.all(keys.map((key) => batches.forward(member, { key, update }, 1_000)));
  };
  return { calls, prepare };
}

describe('rule *Merged steps*: the steps of a transaction', () => {
  it('travel in one call to each home, and a lone step by itself', async () => {
    const { calls, prepare } = createSender((steps) => Promise.resolve(steps.map(() => result)));
    await Promise.all([prepare(2, 100), prepare(3, 50), prepare(4, 1)]);
    expect(calls).toEqual(['100 steps to 2', '50 steps to 3', '0 to 4']);
  });

  it('are forwarded singly if the home hands them back', async () => {
    const { calls, prepare } = createSender(() => Promise.resolve([result, result, undefined, result]));
    expect(await prepare(2)).toEqual([result, result, result, result]);
    expect(calls).toEqual(['4 steps to 2', '2 to 2']);
  });

  it('are not sent again if their call gets no answer', async () => {
    const lost = new ReplicaUnreachable('late', { sent: true });
    const { calls, prepare } = createSender(() => Promise.reject(lost));
    await expect(prepare(2)).rejects.toBe(lost);
    expect(calls).toEqual(['4 steps to 2']);
  });
});
