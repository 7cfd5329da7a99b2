import { expect, it } from '@jest/globals';

import { duration, timeMsOf } from './times.js';

/** In Berlin it is half past midnight on 29 March, and the day before had only 23 hours. */
const nowMs = Date.parse('2027-03-28T22:30Z');

function berlin(atMs: number): number {
  const isSummer = atMs >= Date.parse('2027-03-28T01:00Z') && atMs < Date.parse('2027-10-31T01:00Z');
  return isSummer ? 7_200_000 : 3_600_000;
}

it.each([
  ['0:03', '2027-03-28T22:03Z'],
  ['14:03 UTC', '2027-03-28T14:03Z'],
  ['Yesterday  14:03', '2027-03-28T12:03Z'],
  ['yesterday 01:59:59', '2027-03-28T00:59:59Z'],
  ['yesterday 14:03 utc', '2027-03-27T14:03Z'],
  ['today 01:00+0530', '2027-03-28T19:30Z'],
  ['2027-10-31t02:30-01:00', '2027-10-31T03:30Z'],
  ['2027-10-31 03:00', '2027-10-31T02:00Z'],
  ['2027-01-15 24:00', '2027-01-15T23:00Z'],
  ['1800000000.5', '2027-01-15T08:00:00.5Z'],
  ['10 Minutes AGO ', '2027-03-28T22:20Z'],
])('--at %j means %s', (text, time) => {
  expect(timeMsOf(text, nowMs, berlin)).toBe(Date.parse(time));
});

it.each([
  '',
  'yesterday',
  '25:00',
  '14:03 CET',
  '2027-01-15 14:03+99:00',
  '2027-13-01 14:03',
  '20270115',
  '1800000000000',
])('--at %j is refused with examples', (text) => {
  expect(() => timeMsOf(text, nowMs, berlin)).toThrow('a time such as');
});

it('refuses a local time that occurs twice, and names both readings', () => {
  expect(() => timeMsOf('2027-10-31 02:30', nowMs, berlin)).toThrow(/T00:30:00.000Z.*T01:30:00.000Z/);
});

it('refuses a local time that the clocks skip', () => {
  expect(() => timeMsOf('yesterday 02:30', nowMs, berlin)).toThrow('does not exist');
});

it.each([
  ['0s', 0],
  [' 1.5 hours', 5_400_000],
  ['2w', 14 * 86_400_000],
  ['1y', 365.25 * 86_400_000],
])('--keep %j is %i ms', (text, ms) => expect(duration(text)).toBe(ms));

it.each(['7', '-7d', '6mo', '6ms', '6M', '1d12h'])('--keep %j is refused with examples', (text) => {
  expect(() => duration(text)).toThrow('such as 7d');
});

it('does not take --keep 6M for six minutes', () => {
  expect(() => duration('6M')).toThrow('such as 7d');
});
