/** The commands of a backup on a bucket in memory, which changes between their requests. */
import { beforeEach, expect, it, jest } from '@jest/globals';

import type { Destination } from '../src/backup/destination.js';
import { Listing, SeriesListing } from '../src/backup/listing.js';
import { backUp, dayMs, source, store } from './backup-stage.js';
import { runCli } from './fake-io.js';

const name = 's3://backups/kv';
const files = new Map<string, Buffer>();
let bucket: Destination;
const bucketAt = jest.fn<(...given: unknown[]) => Promise<Destination>>(() => Promise.resolve(bucket));
jest.unstable_mockModule('../src/backup/bucket.js', () => ({ bucketAt }));

const namesOf = (prefix = '') => [...files.keys()].filter((file) => file.startsWith(prefix));
const listingOf = (names: string[]) => new Listing(names.map((file) => [file, files.get(file)!.length]));

function backUpNextDay(words: string[] = [], io = {}) {
  source.nowMs += dayMs;
  return backUp(words, io, name);
}

beforeEach(async () => {
  jest.restoreAllMocks();
  files.clear();
  bucket = {
    name,
    list: (prefix) => Promise.resolve(listingOf(namesOf(prefix))),
    read: (file) => Promise.resolve(files.get(file)!),
    write: (file, bytes) => Promise.resolve(void files.set(file, Buffer.from(bytes))),
    delete: (file) => Promise.resolve(void files.delete(file)),
  };
  store('a', '1');
  await backUpNextDay(['--keep', 'forever']);
});

it('has the uploads of a single run repeated, but not those of a follower', async () => {
  expect(bucketAt.mock.lastCall![2]).toEqual({ repeatsUploads: true });
  bucket.list = () => Promise.reject(new Error('it is down'));
  await backUpNextDay(['--follow']);
  expect(bucketAt.mock.lastCall![2]).toEqual({ repeatsUploads: false });
});

it.each(['label', 'cluster', 'keep'])(
  'fails and deletes nothing if the export is lost during a later upload of a %s file',
  async (kind) => {
    const before = namesOf('export');
    bucket.write = (file, bytes) => {
      // A run writes its claim and its span again if they have gone.
      const records = file.startsWith('export') ? [...namesOf('cluster'), ...namesOf('keep')] : [];
      const parts = file.startsWith(kind) ? namesOf('export').slice(before.length) : [];
      for (const lost of [...records, ...parts]) files.delete(lost);
      files.set(file, Buffer.from(bytes));
      return Promise.resolve();
    };
    const { code, stderr } = await backUpNextDay(['--keep', '0s']);
    expect([code, namesOf('export')]).toEqual([3, before]);
    expect(stderr).toContain('does not list all files');
  },
);

/** Adds an export whose labels the next listing shows without its file, and returns that file. */
async function storeBetweenPages(): Promise<string> {
  await backUpNextDay();
  const late = namesOf('export').at(-1)!;
  jest.spyOn(bucket, 'list').mockResolvedValueOnce(listingOf(namesOf().filter((file) => file !== late)));
  return late;
}

it.each(['backup verify', 'backup list', 'import --dry-run'])(
  'kv %s finds an export that was stored between two pages of its listing',
  async (command) => {
    await storeBetweenPages();
    expect(await runCli(source, [...command.split(' '), name])).toMatchObject({ code: 0, stderr: '' });
  },
);

it('kv backup verify reports damage in an export that was stored between two pages', async () => {
  files.set(await storeBetweenPages(), Buffer.from('x'));
  expect((await runCli(source, ['backup', 'verify', name])).stdout).toContain('is damaged');
});

it('lets other work run between the series while it chooses the files to delete', async () => {
  for (let day = 0; day < 12; day += 1) await backUpNextDay();
  const lookups = (['files', 'numbers'] as const).map((method) =>
    jest.spyOn(SeriesListing.prototype, method),
  );
  const count = () => lookups.reduce((sum, { mock }) => sum + mock.calls.length, 0);
  const before = namesOf('export').length;
  const countsAtPauses: number[] = [];
  await backUpNextDay(['--keep', '2d'], {
    // Each look at a series takes a whole slice.
    nowMs: () => source.nowMs + 10 * count(),
    sleep: () => Promise.resolve(namesOf('export').length > before && countsAtPauses.push(count())),
  });
  const slices = countsAtPauses.map((from, index) => (countsAtPauses[index + 1] ?? count()) - from);
  expect(namesOf('export').length).toBeLessThan(before);
  expect(slices.length).toBeGreaterThan(before);
  expect(Math.max(...slices)).toBeLessThan(5);
});
