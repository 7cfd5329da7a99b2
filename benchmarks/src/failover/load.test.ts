import { expect, it } from '@jest/globals';

import { audit, type Kind } from './load.js';

const sample = (kind: Kind, key: string, failure?: string) => ({ kind, key, failure, dueMs: 0, waitMs: 1 });

it('the audit counts acknowledged writes that are missing or doubled, and no failed write', async () => {
  const stored: Record<string, string> = { kept: 'v'.repeat(100), once: '1', twice: '2' };
  const samples = [
    ...['kept', 'lost'].map((key) => sample('put', key)),
    ...['once', 'twice', 'never'].map((key) => sample('increment', key)),
    sample('put', 'failed', 'no answer in time'),
    sample('get', 'read'),
  ];
  const client = { get: (key: string) => Promise.resolve(stored[key]) };
  expect(await audit(client, samples)).toEqual({ missing: 2, countedTwice: 1 });
});
