import zlib from 'node:zlib';

import { afterEach, expect, it, jest } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import type { Fault } from './weeks.js';

// Virtual time does not wait for the threads of zlib.
const inThisThread =
  (convert: typeof zlib.gzipSync) =>
  (input: Buffer, _: object, done: (error: null, output: Buffer) => void) =>
    done(null, convert(input));
jest.unstable_mockModule('node:zlib', () => ({
  ...zlib,
  default: zlib,
  gzip: inThisThread(zlib.gzipSync),
  gunzip: inThisThread(zlib.gunzipSync),
}));
const { Weeks } = await import('./weeks.js');
const { KeptSpan } = await import('../../../../apps/cli/src/backup/kept-span.js');
const { SourceCluster } = await import('../../../../apps/cli/src/backup/source-cluster.js');
const { KvClient } = await import('@kv/client');

afterEach(() => void jest.restoreAllMocks());

const firstSeed = Number(process.env['KV_TEST_SEED'] ?? 1);
const seeds = Array.from(
  { length: Number(process.env['KV_BACKUP_SEEDS'] ?? 2) },
  (_, index) => firstSeed + index,
);

it.each(seeds)(
  'restores every time that it offers, and deletes nothing early, through weeks of faults (seed %i)',
  async (seed) => {
    const weeks = new Weeks(seed);
    const random = createSeededRandom(seed);
    // The promise covers one wrong clock, so a run has it on one side only.
    const spared: Fault = seed % 2 === 0 ? "follower's clock" : "nodes' clocks";
    const faults: Fault[] = [];
    for (const fault of Object.keys(weeks.faults) as Fault[])
      if (fault !== spared) faults.splice(random.below(faults.length + 1), 0, fault);
    expect(await weeks.run(faults)).toEqual([]);
    expect(weeks.deletedFiles).toBeGreaterThan(0);
  },
  120_000,
);

it.each<[string, () => unknown, Fault[], string]>([
  [
    'a cluster is known only by its id',
    () => jest.spyOn(KvClient.prototype, 'vitals').mockResolvedValue({} as never),
    ['run by hand'],
    'another cluster stored',
  ],
  [
    'the kept span is forgotten',
    () => jest.spyOn(KeptSpan.prototype, 'read').mockResolvedValue({ keepMs: 86_400_000 }),
    Array<Fault>(6).fill('run by hand'),
    'was deleted early',
  ],
  [
    'the lead is ignored',
    () => jest.spyOn(SourceCluster.prototype, 'wallMsOf').mockImplementation((ms) => ms),
    ["nodes' clocks"],
    'there is no state for',
  ],
])(
  'catches the planted bug that %s',
  async (_, plant, faults, problem) => {
    plant();
    expect(await new Weeks(1).run(faults)).toContainEqual(expect.stringContaining(problem));
  },
  120_000,
);
