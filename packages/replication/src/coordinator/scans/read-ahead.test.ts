import { expect, it } from '@jest/globals';
import type { RecordView } from '@kv/storage';

import { readAheadBytesMax, valueBytesMax } from '../../limits.js';
import { ReadAhead } from './read-ahead.js';

const records = [{ value: new Uint8Array(valueBytesMax) } as RecordView];
const largePage = () => Promise.resolve({ records, next: undefined });

it('drops the large pages that do not fit into the bound', async () => {
  const all = { bytes: 0 };
  const held = new ReadAhead(all);
  const pages = Array.from({ length: 15 }, () => held.fetch(largePage)!);
  await largePage();
  expect(all.bytes).toBe(readAheadBytesMax);
  expect(pages.filter((page) => page.claim() !== undefined)).toHaveLength(7);
  expect(all.bytes).toBe(0);
});

it('takes no room for a page that arrives after its scan has ended', async () => {
  const all = { bytes: 0 };
  const held = new ReadAhead(all);
  held.fetch(largePage);
  held.close();
  await largePage();
  expect(all.bytes).toBe(0);
});
