import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';
import { checkerNames } from '@kv/testing/checkers';

it('docs/internals/TESTING.md names every checker', () => {
  const document = readFileSync(join(import.meta.dirname, '../../../docs/internals/TESTING.md'), 'utf8');
  const [, table = ''] = /^### Checkers$.*?^(\|.*?)\n\n/ms.exec(document) ?? [];
  const named = [...table.matchAll(/`([a-z-]+)`/g)].map(([, checker]) => checker);
  expect(named).toEqual(expect.arrayContaining([...checkerNames]));
});
