import { InvalidArgumentError } from 'commander';

import { UsageError } from '../errors.js';
import { formatTime } from '../terminal/format.js';

const units = [
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
] as const;

function durationMsOf(text: string): number | undefined {
  const [, count, unit = ''] = /^(\d{1,6}(?:\.\d+)?) ?([a-z]+)$/.exec(text.trim()) ?? [];
  const unitMs = units.find(([names]) => names.test(unit))?.[1];
  return unitMs && Math.round(Number(count) * unitMs);
}

/** This is a parser for commander, which adds the option's name to the error. */
export function duration(text: string): number {
  const ms = durationMsOf(text);
  if (ms === undefined) throw new InvalidArgumentError('A duration such as 7d, 36h or 30m is needed.');
  return ms;
}

const isoTime = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:?\d\d)?$/i;

/** Parses an ISO time, which is local if it names no zone, or one such as `10m ago`. */
export function timeMsOf(text: string, nowMs: number): number {
  const agoMs = text.endsWith(' ago') ? durationMsOf(text.slice(0, -4)) : undefined;
  if (agoMs !== undefined) return nowMs - agoMs;
  const [, day = '', time = '', zone = ''] = isoTime.exec(text.trim()) ?? [];
  const ms = Date.parse(`${day}T${time}${zone.toUpperCase()}`);
  // The parser takes 30 February for a day in March.
  if (!Number.isNaN(ms) && formatTime(Date.parse(day)).startsWith(day)) return ms;
  throw new UsageError(
    `--at: a time such as 2027-01-15T14:02:50Z or "10m ago" is needed, not ${JSON.stringify(text)}`,
  );
}
