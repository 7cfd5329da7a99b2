import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';

import { acceptedDifferences } from './accepted-differences.js';

it('each accepted difference has a reason, and is named in the newest section of the changelog', () => {
  const changelog = readFileSync(new URL('../../../../CHANGELOG.md', import.meta.url), 'utf8');
  const newest = changelog.split(/^## /m)[1]!.replaceAll(/\s+/g, ' ');
  const unexplained = acceptedDifferences.filter(
    ({ reason, changelog: words }) => reason === '' || words === '' || !newest.includes(words),
  );
  expect(unexplained).toEqual([]);
});

it('each accepted difference has a finite upper bound', () => {
  const unbounded = acceptedDifferences.filter(
    ({ upperBound: { factor, plus } }) => !Number.isFinite(factor + plus),
  );
  expect(unbounded).toEqual([]);
});
