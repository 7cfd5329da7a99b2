import type { Report, Result } from '../cluster/result.js';
import type { Load } from '../load/load.js';
import { select } from '../report/select.js';
import { median } from '../storage/ratio.js';
import type { Contender } from './contenders.js';
import type { OverviewOptions, OverviewPart } from './options.js';
import { loadsOf } from './plan.js';

/** Everything that a run found, as `results.json` keeps it. */
export interface Overview extends Report {
  /** The day of the run, such as 2030-01-31. */
  readonly date: string;
  readonly options: OverviewOptions;
  readonly contenders: readonly Contender[];
}

export interface Row {
  readonly load: Load;
  /** For each contender, the result of each round. */
  readonly cells: readonly (readonly Result[])[];
}

/** Undefined unless every round of every load was measured. */
export function rowsOf({ options, contenders, results }: Overview, part: OverviewPart): Row[] | undefined {
  const rows = loadsOf(part, options).map((load) => {
    const { workload, inFlight, keyOrder, valueBytes } = load;
    const cells = contenders.map(({ system, durability }) =>
      select(results, { part, system, durability, workload, inFlight, keyOrder, valueBytes }),
    );
    return { load, cells };
  });
  return rows.every(({ cells }) => cells.every(({ length }) => length >= options.rounds)) ? rows : undefined;
}

export function medianOf(rounds: readonly Result[], name: 'opsPerSecond' | 'p50Us' | 'p99Us'): number {
  return median(rounds.map((result) => result[name]));
}
