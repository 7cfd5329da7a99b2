import type { Tables } from '../../stored/tables.js';
import type { Roster } from '../roster.js';
import type { Timing } from './timing.js';

/** What all lanes, groups and slots of one worker share. */
export interface LaneContext {
  readonly tables: Tables;
  readonly roster: Roster;
  readonly timing: Timing;
  readonly leaseMs: number;
  readonly limitOf: (group: string) => number;
}
