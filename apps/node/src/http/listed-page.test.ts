import { expect, it } from '@jest/globals';
import { ScanEntry } from '@kv/proto';

import { consolePageKeysMax } from '../limits.js';
import { ListedPage } from './listed-page.js';

const keyOf = (number: number): string => `k${String(number).padStart(3, '0')}`;
const entryOf = (key: string) => ScanEntry.create({ key: Buffer.from(key) });

/** A page from `k100` on, over a store whose answers hold three keys at most. */
function pageOver(stored: Set<string>, whileReading = (): void => undefined) {
  const read: string[] = [];
  const page = new ListedPage(Buffer.from('k100'), ({ from, limit }) => {
    const following = [...stored].sort().filter((key) => key >= from.toString());
    const keys = following.slice(0, Math.min(limit, 3));
    read.push(...keys);
    whileReading();
    const next = Buffer.from(keys.length < following.length ? `${keys.at(-1)!}\0` : '');
    return Promise.resolve({ entries: keys.map(entryOf), next });
  });
  return { page, read };
}

it('shows the first keys from its start, however keys come and go', async () => {
  const stored = new Set<string>();
  const { page } = pageOver(stored);
  for (let step = 0; step < 1_200; step += 1) {
    // The store fills and empties in turn, in a scattered order.
    const key = keyOf(90 + ((step * 37) % 61));
    const isPut = (Math.floor(step / 100) % 2 === 0) !== (step % 7 === 0);
    if (isPut) stored.add(key);
    else stored.delete(key);
    if (page.wants(key))
      page.apply({ entries: isPut ? [entryOf(key)] : [], gone: isPut ? [] : [Buffer.from(key)] });
    if (step % 5 !== 0) continue;
    const following = [...stored].sort().filter((each) => each >= 'k100');
    const { rows, next } = await page.fill();
    expect(rows.map((row) => row.key)).toEqual(following.slice(0, consolePageKeysMax));
    expect(next).toBe(following.length > consolePageKeysMax ? rows.at(-1)!.key : undefined);
  }
});

it('reads one page of a large prefix, and one more key for a key that went', async () => {
  const stored = new Set(Array.from({ length: 1_000 }, (_, number) => keyOf(number)));
  const { page, read } = pageOver(stored);
  await page.fill();
  expect(read).toHaveLength(consolePageKeysMax + 1);
  expect(['k099', 'k105', 'k500'].map(page.wants)).toEqual([false, true, false]);
  page.apply({ entries: [], gone: [Buffer.from('k105')] });
  await page.fill();
  expect(read).toHaveLength(consolePageKeysMax + 2);
});

it('does not miss the change of a key that it is just reading', async () => {
  const wanted: boolean[] = [];
  const { page } = pageOver(new Set(['k200']), () => void wanted.push(page.wants('k200')));
  await page.fill();
  expect(wanted).toEqual([true]);
});
