/** Each line of the baseline names its scene and its figure, so that a diff can be read without its context. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

import type { Baseline } from './run-scenes.js';

const file = new URL('../../scenes-baseline.json', import.meta.url);
const separator = ': ';

export function readBaseline(): Baseline {
  const baseline: Baseline = new Map();
  if (!existsSync(file)) return baseline;
  const stored = JSON.parse(readFileSync(file, 'utf8')) as Record<string, number>;
  for (const [key, figure] of Object.entries(stored)) {
    const [scene = '', name = ''] = key.split(separator);
    baseline.set(scene, { ...baseline.get(scene), [name]: figure });
  }
  return baseline;
}

export function writeBaseline(baseline: Baseline): void {
  const entries = [...baseline].flatMap(([scene, figures]) =>
    Object.entries(figures).map(([name, figure]) => [scene + separator + name, figure] as const),
  );
  entries.sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}
