import type { Rate } from '../../options.js';
import type { Tables } from '../../stored/tables.js';
import type { Roster } from '../roster.js';
import type { Sleeper } from '../sleeper.js';
import type { Timing } from './timing.js';

/** What all lanes, groups and slots of one worker share. */
export interface LaneContext {
  readonly tables: Tables;
  readonly roster: Roster;
  readonly timing: Timing;
  readonly leaseMs: number;
  readonly limitOf: (group: string) => number;
  readonly rateOf: (group: string) => Rate | undefined;
  /** Returns the store's time before which a pause or a `RateLimitError` lets no job of the group start. */
  readonly closedUntilMs: (group: string) => number;
  /** This sleeper stops together with the lanes. */
  readonly pauses: Sleeper;
  readonly report: (error: unknown) => void;
}
