import { expect, it } from '@jest/globals';

import { kinds } from './load.js';
import type { Run } from './measure.js';
import { renderTables } from './report.js';

const runWith = (putMs: number, failure?: string): Run => ({
  system: 'kv',
  fault: 'frozen',
  missing: 0,
  countedTwice: 0,
  samples: [
    ...kinds.map((kind) => ({ kind, key: '', dueMs: 10, waitMs: 2, failure: undefined })),
    { kind: 'get', key: 'ended before the fault', dueMs: -900, waitMs: 800, failure: undefined },
    { kind: 'put', key: 'in flight at the fault', dueMs: -1, waitMs: putMs, failure },
  ],
});

it('the tables give the median and range of the runs, with failed operations and without the warm-up', () => {
  const tables = renderTables([runWith(30), runWith(5_000, 'no answer in time'), runWith(200)]);
  expect(tables.replaceAll(/ +/g, ' ').match(/(?<=frozen: kv ).*/g)).toEqual([
    '| 2 | 200 (30–5,000) | 2 |',
    '| 0 | 50 (0–50) | 0 |',
    '| 0 | 0 (0–1) | 0 |',
    '| 0 | 0 |',
  ]);
});
