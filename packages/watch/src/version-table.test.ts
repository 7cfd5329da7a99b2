import { expect, it } from '@jest/globals';
import type { Timestamp } from '@kv/hlc';

import { VersionTable } from './version-table.js';

it('behaves like a map while it grows and shrinks', () => {
  const table = new VersionTable();
  const model = new Map<string, { timestamp: number; isDoubted: boolean }>();
  let state = 1;
  const below = (bound: number): number => (state = (state * 48_271) % 0x7fffffff) % bound;
  const differences: number[] = [];
  for (let step = 1; step <= 60_000; step += 1) {
    const name = String(below(3_000)).repeat(1 + below(2) * 40);
    const key = Buffer.from(name);
    const timestamp = 2 ** 52 + below(2);
    const known = model.get(name);
    // Phases that mostly add take turns with phases that mostly delete.
    const adds = below(10) < (step % 20_000 < 10_000 ? 8 : 1);
    const had = table.has(key);
    const result = adds
      ? table.set(key, { timestamp: timestamp as Timestamp, node: 2 ** 32 - 1 })
      : table.delete(key);
    if (had !== (known !== undefined) || result !== (adds ? known?.timestamp !== timestamp : had))
      differences.push(step);
    if (adds) model.set(name, { timestamp, isDoubted: false });
    else model.delete(name);
    if (step % 7_000 === 0) {
      table.doubtAll();
      for (const entry of model.values()) entry.isDoubted = true;
    } else if (step % 7_000 === 5_000) {
      const doubted = [...model].filter(([, { isDoubted }]) => isDoubted).map(([each]) => each);
      expect(table.deleteDoubted().map(String).sort()).toEqual(doubted.sort());
      for (const each of doubted) model.delete(each);
    }
  }
  expect(differences).toEqual([]);
});
