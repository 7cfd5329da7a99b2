import { Command, InvalidArgumentError } from 'commander';

import { listOf, wholeNumber } from '../harness/arguments.js';
import { type SystemName, systemNames } from './systems/system.js';

export const partNames = [
  'primitives',
  'strings',
  'writers',
  'recovery',
  'slices',
  'amplification',
  'large',
] as const;
export type PartName = (typeof partNames)[number];

export interface StorageOptions {
  readonly only: readonly PartName[];
  readonly systems: readonly SystemName[];
  readonly keys: number;
  readonly largeKeys: number;
  readonly valueBytes: number;
  readonly rounds: number;
  readonly seconds: number;
  /** The directory for a CPU profile of each process. */
  readonly profile?: string;
}

const full = { keys: 1_000_000, largeKeys: 10_000_000, rounds: 5, seconds: 3 };
const quick = { keys: 200_000, largeKeys: 1_000_000, rounds: 2, seconds: 1 };

export function parseOptions(argv: readonly string[]): StorageOptions {
  const { quick: isQuick, ...given } = new Command('bench --storage')
    .description(
      'Measures the embedded store beside classic-level, lmdb, SQLite and a Map, each in processes of its own.',
    )
    .option('--quick', `${quick.keys} keys, ${quick.rounds} rounds, ${quick.seconds} s`)
    .option('--only <parts>', `measure only some of ${partNames.join(',')}`, listOf(partNames))
    .option('--systems <names>', `measure only some of ${systemNames.join(',')}`, listOf(systemNames))
    .option('--keys <n>', `number of keys (${full.keys})`, wholeNumber)
    .option('--large-keys <n>', `number of keys in the part "large" (${full.largeKeys})`, wholeNumber)
    .option('--value-bytes <n>', 'size of a value (100)', wholeNumber)
    .option('--rounds <n>', `most measurements of each figure (${full.rounds})`, wholeNumber)
    .option('--seconds <n>', `longest time of one phase (${full.seconds})`, positive)
    .option('--profile <directory>', 'write a .cpuprofile of each process there')
    .parse([...argv], { from: 'user' })
    .opts<Partial<StorageOptions> & { quick?: true }>();
  return { only: partNames, systems: systemNames, valueBytes: 100, ...(isQuick ? quick : full), ...given };
}

function positive(value: string): number {
  const number = Number(value);
  if (!(number > 0 && number < 1e6)) throw new InvalidArgumentError('a number above 0 is expected.');
  return number;
}
