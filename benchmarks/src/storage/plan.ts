import type { PartName, StorageOptions } from './options.js';
import { type SystemName, systemNames } from './systems/system.js';
import type { Task } from './task.js';
import type { StorageFunctions } from './worker.js';

/** One table of the report. Its systems run the same task in turn. */
export interface Step {
  readonly part: PartName;
  readonly title: string;
  /** Each function runs in a new process, all in one directory. The last one returns the figures. */
  readonly calls: readonly (keyof StorageFunctions)[];
  readonly systems: readonly SystemName[];
  /** A slow step has fewer rounds than the run. */
  readonly roundsMax: number;
  /** These settings replace those of the run. */
  readonly task?: Partial<Task>;
}

export function planOf({ keys, largeKeys, seconds }: StorageOptions): Step[] {
  const rates = (count: number, kind: string): string =>
    `Millions of operations a second, on ${count.toLocaleString('en')} keys as ${kind}`;
  return [
    {
      part: 'primitives',
      title: rates(keys, 'bytes'),
      calls: ['primitives'],
      systems: systemNames,
      roundsMax: Infinity,
    },
    {
      part: 'strings',
      title: rates(keys, 'strings'),
      calls: ['primitives'],
      systems: ['kv', 'map'],
      roundsMax: 3,
      task: { keys: 'strings' },
    },
    {
      part: 'writers',
      title: 'Writers that each wait for an fsync',
      calls: ['writers'],
      systems: ['kv', 'classic-level', 'lmdb'],
      roundsMax: 3,
      task: { durability: 'always' },
    },
    {
      part: 'recovery',
      title: 'Opening a store from a log',
      calls: ['fillLog', 'recovery'],
      systems: ['kv'],
      roundsMax: 3,
    },
    {
      part: 'recovery',
      title: 'Opening a store from a checkpoint',
      calls: ['fillCheckpoint', 'recovery'],
      systems: ['kv'],
      roundsMax: 3,
    },
    {
      part: 'slices',
      title: "The longest turn of the event loop that the store's own work causes, in ms",
      calls: ['slices'],
      systems: ['kv'],
      roundsMax: 3,
    },
    {
      part: 'amplification',
      title: 'Write amplification',
      calls: ['amplification'],
      systems: ['kv', 'classic-level'],
      roundsMax: 1,
      task: { seconds: 3 * seconds },
    },
    {
      part: 'large',
      title: rates(largeKeys, 'bytes'),
      calls: ['primitives'],
      systems: ['kv'],
      roundsMax: 2,
      task: { keyCount: largeKeys },
    },
  ];
}
