import { ClockDriftError } from './errors.js';
import { epochUnixMs, physicalMsMax } from './limits.js';

/** The clock port that this package uses. It may return whole or fractional milliseconds. */
export interface WallClock {
  /** Returns Unix milliseconds. The time may jump in either direction. */
  nowMs(): number;
  /** Returns whether the reading may be shared with other members. By default it may. */
  isTold?(): boolean;
  /** Returns the latest time on which a majority has agreed, in Unix milliseconds. Ceilings record it. */
  agreedMs?(): number;
}

/** The port for code that must distinguish a jump of the wall clock from elapsed time. */
export interface Clock extends WallClock {
  /** Returns the milliseconds since some fixed moment. The result never decreases. */
  monotonicMs(): number;
}

const { floor } = Math;
const { isFinite } = Number;

/**
 * The wall clock in whole milliseconds since 2020-01-01.
 * @throws ClockDriftError if it reads before 2020 or after 2089-09-06: a dead battery, a date set by mistake. A timestamp made
 * then would lose to, or win over, everything.
 * @throws TypeError if the port returns something other than a finite number.
 */
export function wallMsSinceEpoch(clock: WallClock): number {
  const ms = floor(clockReading(clock.nowMs(), 'nowMs')) - epochUnixMs;
  if (ms < 0 || ms > physicalMsMax) throw wallClockOutOfRange(ms + epochUnixMs);
  return ms;
}

/**
 * Checks a reading from the port.
 *
 * @throws TypeError for anything but a finite number.
 */
export function clockReading(reading: unknown, name: string): number {
  // NaN is what arithmetic on a missing field gives; every comparison with it is false, so no later check would see it.
  if (isFinite(reading)) return reading as number;
  throw new TypeError(
    `the clock's ${name}() must return a number of milliseconds, it returned ${String(reading)}`,
  );
}

function wallClockOutOfRange(unixMs: number): ClockDriftError {
  return new ClockDriftError(
    `the wall clock reads ${unixMs} ms after 1970, outside 2020-01-01 to 2089-09-06; set the machine's clock`,
  );
}
