import { describe, expect, it } from '@jest/globals';
import { CommitRequest, type CommitWrite } from '@kv/proto';

import { localPrincipal } from '../security/principal.js';
import { toCommitRequest } from './commit-messages.js';

describe('the increment of a commit', () => {
  const key = Buffer.from('n');
  const marked = { key, by: '5', tombstone: true, keepTtl: true };
  const read = (write: Partial<CommitWrite>) =>
    toCommitRequest(CommitRequest.encode(CommitRequest.create({ writes: [write] })).finish(), localPrincipal);

  it('keeps its amount and its time to live', () => {
    expect(read({ ...marked, ttlMs: 9 }).writes).toEqual([
      { key, value: Buffer.from('5'), ttlMs: 9, isIncrement: true },
    ]);
  });

  it.each([{ tombstone: false }, { keepTtl: false }, { value: key }])('is refused with %j', (fields) =>
    expect(() => read({ ...marked, ...fields })).toThrow('by goes without a value'),
  );
});
