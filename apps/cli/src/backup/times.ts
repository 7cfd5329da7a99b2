import { InvalidArgumentError } from 'commander';
import parseDuration, { type StringValue } from 'ms';

import { UsageError } from '../errors.js';
import { formatTime } from '../terminal/format.js';

/** Returns undefined for `7`, `6ms` and `6M`. They may mean days or months, and `--keep` would then delete nearly all backups. */
function durationMsOf(text: string): number | undefined {
  if (!/^\d{1,6}(\.\d+)? ?(?!ms|milli)[a-z]+$/.test(text.trim())) return undefined;
  const durationMs = parseDuration(text.trim() as StringValue) as number | undefined;
  return durationMs && Math.round(durationMs);
}

/** This is a parser for commander, which adds the option's name to the error. */
export function duration(text: string): number {
  const ms = durationMsOf(text);
  if (ms === undefined) throw new InvalidArgumentError('A duration such as 7d, 36h or 30m is needed.');
  return ms;
}

const dayMs = 86_400_000;
/** A shorter or longer number is more likely a date without its dashes, or milliseconds. */
const unixSeconds = /^@?(\d{9,10}(?:\.\d+)?)$/;
const dayAndTime =
  /^(?:(\d{4}-\d\d-\d\d|today|yesterday)[t ])?(\d\d?)(:\d\d(?::\d\d(?:\.\d+)?)?) ?(z|utc|[+-]\d\d:?\d\d)?$/;

/** Returns how far the clocks of a time zone are ahead of UTC at an instant. */
type Zone = (atMs: number) => number;

const systemZone: Zone = (atMs) => -60_000 * new Date(atMs).getTimezoneOffset();

/** Parses an ISO time, `14:03`, `yesterday 14:03`, `10m ago` or Unix seconds. A time is local if it names no zone. */
export function timeMsOf(text: string, nowMs: number, localZone = systemZone): number {
  const words = text.trim().toLowerCase().replaceAll(/\s+/g, ' ');
  const agoMs = words.endsWith(' ago') ? durationMsOf(words.slice(0, -4)) : undefined;
  if (agoMs !== undefined) return nowMs - agoMs;
  const seconds = unixSeconds.exec(words)?.[1];
  if (seconds !== undefined) return Math.round(1_000 * Number(seconds));

  const [, day = 'today', hour = '', rest = '', zoneName] = dayAndTime.exec(words) ?? [];
  const zone = zoneName === undefined ? localZone : zoneNamed(zoneName);
  const clockMs =
    midnightMsOf(day, nowMs + zone(nowMs)) + Date.parse(`1970-01-01T${hour.padStart(2, '0')}${rest}Z`);
  const quoted = JSON.stringify(text);
  if (hour === '' || Number.isNaN(clockMs + zone(nowMs))) {
    throw new UsageError(
      `--at: a time such as 2027-01-15T14:02:50Z, 14:03, "yesterday 14:03 UTC", "10m ago" or Unix seconds is needed, not ${quoted}`,
    );
  }
  const [firstMs, secondMs] = instantsOf(clockMs, zone);
  if (firstMs === undefined)
    throw new UsageError(
      `--at: ${quoted} does not exist in the local time zone, whose clocks skip it; give the time in UTC`,
    );
  if (secondMs === undefined) return firstMs;
  throw new UsageError(
    `--at: ${quoted} occurs twice in the local time zone; give ${formatTime(firstMs)} for the first time, or ${formatTime(secondMs)} for the second`,
  );
}

function zoneNamed(name: string): Zone {
  return () => (name === 'z' || name === 'utc' ? 0 : -Date.parse(`1970-01-01T00:00${name}`));
}

/** Returns the start of the day as if the zone's clock showed UTC, or NaN if there is no such day. */
function midnightMsOf(day: string, clockNowMs: number): number {
  const todayMs = Math.floor(clockNowMs / dayMs) * dayMs;
  if (day === 'today') return todayMs;
  if (day === 'yesterday') return todayMs - dayMs;
  const ms = Date.parse(day);
  // The parser takes 30 February for a day in March.
  return !Number.isNaN(ms) && formatTime(ms).startsWith(day) ? ms : NaN;
}

/** Returns the instants at which the zone's clocks show this time. Around a change of the clocks there are two, or none. */
function instantsOf(clockMs: number, zone: Zone): number[] {
  const offsetsMs = new Set([zone(clockMs - dayMs), zone(clockMs + dayMs)]);
  return [...offsetsMs].map((offsetMs) => clockMs - offsetMs).filter((ms) => ms + zone(ms) === clockMs);
}
