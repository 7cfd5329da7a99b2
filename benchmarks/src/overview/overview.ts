import { median } from '../harness/index.js';
import type { Machine } from '../harness/machine.js';
import type { Load, LoadFigures } from '../load/load.js';
import type { Contender } from './contenders.js';
import type { OverviewPart } from './options.js';

/** Everything that a run has measured. `results.json` holds this. */
export interface Overview {
  /** The day of the run, such as 2030-01-31. */
  readonly date: string;
  readonly machine: Machine;
  /** The version line of each peer's program. */
  readonly peers: Readonly<Record<string, string>>;
  readonly contenders: readonly Contender[];
  /** A part is here only if it was measured completely. */
  readonly parts: Partial<Record<OverviewPart, readonly Row[]>>;
}

export interface Row {
  readonly load: Load;
  /** The figures by contender, and then by round. */
  readonly cells: readonly (readonly LoadFigures[])[];
}

export function medianOf(rounds: readonly LoadFigures[], name: keyof LoadFigures): number {
  return median(rounds.map((figures) => figures[name]));
}
