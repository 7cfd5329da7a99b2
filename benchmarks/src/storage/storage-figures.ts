import { type KeyFigure, type MeasuredFigure, measuredAmong } from '../report/key-figure.js';
import { ratios, spreadOf } from './ratio.js';
import { select, type Selection } from './select.js';
import type { SystemName } from './systems/system.js';
import type { Measurement } from './task.js';

type Figure = KeyFigure<Measurement>;

/** A summary of the embedded store's tables. Figures that the run did not measure are left out. */
export function keyFiguresOf(measurements: readonly Measurement[]): MeasuredFigure[] {
  return measuredAmong(figures, measurements);
}

const own = (selection: Omit<Selection, 'system'>, unit = 1): Figure['values'] => {
  return (measurements) => select(measurements, { ...selection, system: 'kv' }).map((value) => value / unit);
};

const against = (system: SystemName, selection: Omit<Selection, 'system'>): Figure['values'] => {
  return (measurements) =>
    ratios(
      select(measurements, { ...selection, system: 'kv' }),
      select(measurements, { ...selection, system }),
    );
};

/** How the ratio at many keys compares with that at fewer: rounds differ in number, so of medians. */
const keptAtScale = (system: SystemName, figure: string): Figure['values'] => {
  return (measurements) => {
    const large = against(system, { step: 'large', figure })(measurements);
    const usual = against(system, { step: 'primitives', figure })(measurements);
    return large.length > 0 && usual.length > 0 ? [spreadOf(large).median / spreadOf(usual).median] : [];
  };
};

const primitive = (name: string): Omit<Selection, 'system'> => ({
  step: 'primitives',
  figure: `${name}PerSecond`,
});
const writers = { step: 'writers', figure: 'writesPerSecond' } as const;
const slice = (phase: string): Figure['values'] => own({ step: 'slices', figure: `${phase}LongestMs` });

const figures: readonly Figure[] = [
  { name: 'get, × Map', values: against('map', primitive('get')) },
  { name: 'get, × lmdb', values: against('lmdb', primitive('get')) },
  { name: 'overwrite, × Map', values: against('map', primitive('overwrite')) },
  { name: 'overwrite, × classic-level', values: against('classic-level', primitive('overwrite')) },
  { name: 'load, × Map', values: against('map', primitive('load')) },
  { name: 'awaited writers, × lmdb', values: against('lmdb', writers) },
  { name: 'awaited writers, × classic-level', values: against('classic-level', writers) },
  {
    name: 'records received in messages of 1,000 and newer than those here, M records/s',
    values: own({ step: 'received', figure: 'overwritePerSecond' }, 1e6),
  },
  {
    name: 'mixed load, M operations/s',
    values: own({ step: 'mixed', figure: 'operationsPerSecond' }, 1e6),
  },
  {
    name: 'bytes beside key and value, a key, after a load (resident)',
    values: own({ step: 'primitives', figure: 'residentOverheadBytes' }),
  },
  {
    name: 'the same, as the store accounts for it',
    values: own({ step: 'primitives', figure: 'accountedOverheadBytes' }),
  },
  {
    name: 'recovery from the log, M records/s',
    values: own({ step: 'recovery', label: 'log', figure: 'recordsPerSecond' }, 1e6),
  },
  {
    name: 'recovery from a snapshot, M records/s',
    values: own({ step: 'recovery', label: 'snapshot', figure: 'recordsPerSecond' }, 1e6),
  },
  {
    name: 'recovery of large values from the log, s a GB',
    values: (measurements) =>
      select(measurements, {
        step: 'recovery',
        system: 'kv',
        label: 'log of large values',
        figure: 'megabytesPerSecond',
      }).map((rate) => 1000 / rate),
  },
  { name: 'longest slice while growing, ms', values: slice('growth') },
  { name: 'longest slice while overwriting and cleaning, ms', values: slice('overwriting') },
  { name: 'longest slice while taking a snapshot, ms', values: slice('snapshot') },
  { name: 'longest slice while opening, ms', values: slice('recovery') },
  ...(['get', 'overwrite', 'load'] as const).map((operation) => ({
    name: `${operation} × Map with many keys, relative to above`,
    values: keptAtScale('map', `${operation}PerSecond`),
  })),
];
