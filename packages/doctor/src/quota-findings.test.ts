import { expect, test } from '@jest/globals';

import type { Examined } from './finding.js';
import { quotaFindings } from './quota-findings.js';

test('a quota above the memory limit is reported once, with the node whose limit is lowest', () => {
  const quotas = [
    { prefix: 'large:', usedBytes: 0, bytesMax: 2 ** 31 },
    { prefix: 'small:', usedBytes: 0, bytesMax: 2 ** 20 },
  ];
  const nodes = [2 ** 29, 2 ** 30, 2 ** 32].map(
    (memoryBytesMax, index) =>
      ({ status: { id: `n${index}`, memoryBytesMax, quotas } }) as unknown as Examined,
  );

  expect([...quotaFindings(nodes)].map(({ what }) => what)).toEqual([
    'the quota of large: is 2.0 GiB, above the memory limit of 512.0 MiB on n0',
  ]);
});
