import type { OpenOptions, SystemName } from './systems/system.js';

/** A task holds the settings of one measurement, which has a worker process of its own. */
export interface Task extends OpenOptions {
  readonly system: SystemName;
  readonly keyCount: number;
  readonly valueBytes: number;
  /** The duration of a part that runs by time, and the longest that a phase of another part may take. */
  readonly seconds: number;
}

/** The figures of a task, by the names of their rows in the report. */
export type Figures = Readonly<Record<string, number>>;
