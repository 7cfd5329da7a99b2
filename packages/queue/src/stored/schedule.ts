import { checkNames, namesOf, refused } from '@kv/arguments';
import { Cron } from 'croner';

import { checkType } from '../checks.js';

export interface Schedule {
  /** A cron line, such as `'30 2 * * *'`. A sixth field in front gives the seconds. */
  readonly cron: string;
  /** An IANA time zone, such as `'Europe/Berlin'`. Default `'UTC'`. */
  readonly timeZone?: string;
}

const scheduleNames = namesOf<Schedule>({ cron: true, timeZone: true });

/** These are all IANA names of three letters. `Intl` accepts others too, and takes `BST` for Bangladesh. */
const shortZoneNames = new Set('CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET'.split(' '));

/** Returns a new schedule with its defaults. Stored schedules are not checked again, so they go on. */
export function checkedSchedule(schedule: Schedule): Required<Schedule> {
  const { cron, timeZone = 'UTC' } = checkNames(schedule, scheduleNames);
  checkType('cron', cron, 'string');
  checkType('timeZone', timeZone, 'string');
  if (!isZoneName(timeZone))
    throw refused(`timeZone: an IANA name such as 'Europe/Berlin' is needed, not '${timeZone}'`);
  // A line of EventBridge has no seconds, and ends with a year. Its question mark would land in the hour or the month.
  const fields = cron.trim().split(/\s+/);
  if (fields.length === 6 && (fields[2] === '?' || fields[4] === '?')) {
    throw refused(
      `cron: '${cron}' is a line of Amazon EventBridge, but the first of six fields gives the seconds here; ` +
        'leave out the year, and write weekdays as names, because 1 is Monday here',
    );
  }
  return { cron, timeZone };
}

function isZoneName(timeZone: string): boolean {
  if (/^[a-z]{3}$/i.test(timeZone)) return shortZoneNames.has(timeZone.toUpperCase());
  try {
    new Intl.DateTimeFormat('en', { timeZone });
    return true;
  } catch {
    return false;
  }
}

/** Returns the schedule's first time after `afterMs`, or `undefined` if there is none. */
export function nextTimeOf({ cron, timeZone }: Required<Schedule>, afterMs: number): number | undefined {
  try {
    // By this rule, each time of a list or a range also fires once when summer time begins or ends.
    const times = new Cron(cron, { timezone: timeZone, fixedTimeRule: 'no-wildcard' });
    return times.nextRun(new Date(afterMs))?.getTime();
  } catch (error) {
    throw refused(`cron: '${cron}' is no valid cron line: ${(error as Error).message}`);
  }
}
