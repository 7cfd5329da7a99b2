import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { catalogOf, missingIn, pointsIn, pointsOf } from './catalog.js';
import { numbered } from './files.js';
import { Listing } from './listing.js';
import { removeDeletedEnds } from './open-destination.js';

const seriesName = (series: number) => `changes-20270101T000000Z-cluster1-0000000${series}`;
const nameOf = (number: number, atMs = 1_800_000_000_000, series = 0) =>
  `${numbered(seriesName(series), number)}_${atMs}-${atMs}_00123456789abcde.ndjson.gz`;
const listingOf = (names: string[]) => new Listing(names.map((name) => [name, 1]));

it('returns any names and sizes as they were added', async () => {
  const name = fc
    .tuple(
      fc.constantFrom(0, 1, 2, 50, 1_000_000),
      fc.constantFrom(0, 1, 1_800_000_000_000, 2 ** 50),
      fc.nat(1),
      fc.constantFrom('', '.tmp'),
    )
    .map(([number, atMs, series, ending]) => nameOf(number, atMs, series) + ending);
  const entry = fc.tuple(fc.oneof(name, fc.string()), fc.constantFrom(0, 120, 2 ** 32));
  await fc.assert(
    fc.property(fc.array(entry, { size: 'medium' }), (entries) => {
      const sizes = new Map(entries);
      const listing = new Listing([...sizes, ...sizes]);
      expect([...listing].sort()).toEqual([...sizes].sort());
      expect([...sizes.keys()].map((each) => listing.sizeOf(each))).toEqual([...sizes.values()]);
    }),
  );
});

it('holds a day of changes without a string for any file, and notices a missing one', () => {
  const names = Array.from({ length: 8_640 }, (_, number) => nameOf(number));
  const catalog = catalogOf(listingOf(names.toSpliced(5_000, 1).reverse()));
  expect(catalog[0]!.listing.plain.size).toBe(0);
  expect(catalog).toMatchObject([{ usableCount: 5_000, lostCount: 3_639, bytes: 8_639 }]);
  expect(missingIn(catalog)).toEqual([`${seriesName(0)}_005000_*`]);
});

it('orders the points of overlapping series as one sort of all points would', async () => {
  const times = fc.array(fc.array(fc.nat(20)), { maxLength: 9 });
  await fc.assert(
    fc.property(times, (all) => {
      const names = all.flatMap((each, series) => each.map((atMs, number) => nameOf(number, atMs, series)));
      const catalog = catalogOf(listingOf(names));
      const sorted = catalog.flatMap((series) => pointsIn(series)).sort((a, b) => a.clusterMs - b.clusterMs);
      expect([...pointsOf(catalog)]).toEqual(sorted);
    }),
  );
});

it('tells a file that the listing has skipped from one that was stored after it', () => {
  const listing = listingOf([nameOf(0), nameOf(2)]);
  expect([0, 1, 2, 3].filter((number) => listing.hasSkipped(nameOf(number)))).toEqual([1]);
});

it('reports no missing file in a series that was deleted during the listing, but does in another', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kv-listing-'));
  try {
    const present = [nameOf(0), nameOf(1, 1, 1)];
    for (const name of present) await writeFile(join(directory, name), '');
    const listing = listingOf([...present, nameOf(2), nameOf(1, 1, 2)]);
    await removeDeletedEnds(listing, directory);
    expect(missingIn(catalogOf(listing))).toEqual([`${seriesName(1)}_000000_*`]);
    expect(Array.from(listing, ([name]) => name).sort()).toEqual(present);
  } finally {
    await rm(directory, { recursive: true });
  }
});
