import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';
import { checkerNames } from '@kv/testing/checkers';

it('docs/GUARANTEES.md names every checker', () => {
  const document = readFileSync(join(import.meta.dirname, '../../../docs/GUARANTEES.md'), 'utf8');
  const [list = ''] = /^The checkers are .*?\.$/ms.exec(document) ?? [];
  const named = [...list.matchAll(/`([a-z-]+)`/g)].map(([, checker]) => checker);
  expect(named).toEqual(expect.arrayContaining([...checkerNames]));
});
