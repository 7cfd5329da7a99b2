import { checkNames, namesOf, refused } from '@kv/arguments';
import { Cron } from 'croner';

import { checkType } from '../options.js';

export interface Schedule {
  /** A cron line, such as `'30 2 * * *'`. A sixth field in front gives the seconds. */
  readonly cron: string;
  /** An IANA time zone, such as `'Europe/Berlin'`. Default `'UTC'`. */
  readonly timeZone?: string;
}

const scheduleNames = namesOf<Schedule>({ cron: true, timeZone: true });

/** Returns the schedule with its defaults. */
export function checkedSchedule(schedule: Schedule): Required<Schedule> {
  const { cron, timeZone = 'UTC' } = checkNames(schedule, scheduleNames);
  checkType('cron', cron, 'string');
  checkType('timeZone', timeZone, 'string');
  try {
    new Intl.DateTimeFormat('en', { timeZone });
  } catch {
    throw refused(`timeZone: a name such as 'Europe/Berlin' is needed, not '${timeZone}'`);
  }
  return { cron, timeZone };
}

/** Returns the schedule's first time after `afterMs`, or `undefined` if there is none. */
export function nextTimeOf({ cron, timeZone }: Required<Schedule>, afterMs: number): number | undefined {
  try {
    return new Cron(cron, { timezone: timeZone }).nextRun(new Date(afterMs))?.getTime();
  } catch (error) {
    throw refused(`cron: '${cron}' is no valid cron line: ${(error as Error).message}`);
  }
}
