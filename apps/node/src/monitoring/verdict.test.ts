import { expect, it } from '@jest/globals';
import { timestampOf, zeroTimestamp } from '@kv/hlc';
import type { ReadAnswer } from '@kv/replication';
import { encodeRecord, readRecord, type RecordFields } from '@kv/storage';

import { judgeCopies } from './verdict.js';

const nowMs = 1_800_000_000_000;
const facts = { hlcTime: zeroTimestamp, purgeFloor: zeroTimestamp, epoch: 1, incarnations: [] };
const absent = { ...facts, kind: 'absent' } as const;
const down = { kind: 'unreachable' } as const;

function held(agoMs: number, member = 1, more: Partial<RecordFields> = {}): ReadAnswer {
  const version = { timestamp: timestampOf(nowMs - agoMs), node: member << 16 };
  return {
    ...facts,
    kind: 'found',
    record: readRecord(encodeRecord({ key: Buffer.from('k'), value: Buffer.alloc(0), version, ...more })),
  };
}

it.each<[string, ReadAnswer[], string]>([
  [
    'value on 2 of 3 replicas wins: no replica shows another version. The copies',
    [held(5), absent, held(5)],
    '02',
  ],
  [
    'delete on 1 of 3 replicas wins: its timestamp is 4 ms later',
    [held(9), held(5), held(1, 1, { tombstone: true })],
    '2',
  ],
  ['its issuer has the higher number', [held(5, 2), held(5, 1), down], '0'],
  ['The expired value', [held(5), held(3, 1, { expiresAtMs: nowMs }), down], '1'],
  ['was purged. No majority answered', [absent, down, down], ''],
])('explains: %s', (sentence, answers, winners) => {
  const { verdict, replicas } = judgeCopies(
    answers.map((answer, member) => ({ member, answer })),
    { idOf: String, nowMs },
  );
  expect(verdict).toContain(sentence);
  expect(replicas.map(({ member, wins }) => (wins ? member : '')).join('')).toBe(winners);
});
