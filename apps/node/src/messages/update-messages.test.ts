import { describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';
import { RequestHeader, UpdateRequest, UpdateResponse } from '@kv/proto/internal';
import type { Update } from '@kv/replication';

import { fromUpdateRequest, fromUpdateResult, toUpdateRequest, toUpdateResult } from './update-messages.js';

const key = Buffer.from('key');
const value = Buffer.from('value');
const version = { timestamp: timestampOf(1_800_000_000_000), node: 7 };

const updates: readonly Update[] = [
  { kind: 'read' },
  { kind: 'read', isFence: true },
  { kind: 'write', value, ttlMs: 5, operationId: Buffer.alloc(16, 1) },
  { kind: 'write', value: Buffer.alloc(0), ttlMs: 0, condition: 'absent' },
  { kind: 'write', value, ttlMs: 'keep', condition: version },
  { kind: 'write', value: undefined, ttlMs: 0, condition: version },
  { kind: 'increment', by: -(2n ** 63n), ttlMs: 5 },
  { kind: 'touch', ttlMs: 5 },
];

describe('an update that a member forwards', () => {
  it.each(updates)('arrives as it was sent: $kind (%#)', (update) => {
    const message = fromUpdateRequest({ key, update }, RequestHeader.create());
    const arrived = UpdateRequest.decode(UpdateRequest.encode(message).finish());
    expect(toUpdateRequest(arrived).update).toEqual(update);
  });

  it('is answered with the length of an old value that is left out', () => {
    const result = { before: { value, version, expiresAtMs: 0 }, after: undefined };
    const message = fromUpdateResult(result, { key, update: { kind: 'read' }, omitPrevious: true });
    const sent = UpdateResponse.encode({ ...message, header: undefined }).finish();
    const { before, beforeBytes } = toUpdateResult(UpdateResponse.decode(sent));
    expect([before.value?.length, beforeBytes]).toEqual([0, value.length]);
  });

  it.each([0, 99])('is refused as not applied if its kind is %d', (kind: number) => {
    const message = UpdateRequest.decode(Buffer.from([16, kind]));
    expect(() => toUpdateRequest(message)).toThrow(
      expect.objectContaining({ code: 'invalid-argument', outcome: 'not-applied' }),
    );
  });
});
