import type { SimulatedCpu } from './simulated-cpu.js';
import type { World } from './world.js';

export interface ClockSetting {
  /** How far the wall clock is ahead of true time. A negative value means that it is behind. */
  readonly skewMs: number;
  /** Local milliseconds that pass in one true millisecond: 1.0001 is 100 ppm fast. */
  readonly rate: number;
}

/** True wall time when virtual time is 0: 2026-01-01T00:00:00Z. */
export const epochMs = 1_767_225_600_000;

/**
 * The monotonic clock and the wall clock of one machine. They can drift, jump and stand still as real clocks
 * do. Both keep running when a process on the machine restarts.
 */
export class SimulatedClock {
  readonly #world: World;
  readonly #setting: ClockSetting;
  readonly #cpu: SimulatedCpu | undefined;
  #rate: number;
  /** The monotonic clock showed `#anchorLocalMs` at `#anchorTrueMs`. */
  #anchorTrueMs: number;
  #anchorLocalMs: number;
  /** The wall clock's time minus the monotonic clock's time. */
  #offsetMs: number;
  /** What the wall clock shows while it stands still. */
  #frozenAtMs: number | undefined;
  #suspendedAtMs: number | undefined;
  /** The part of the wall clock's error that `errorsMs` leaves out, at `#anchorTrueMs`. It grows by `#misledRate`. */
  #misledMs = 0;
  #misledRate = 0;
  #aheadMsMax = 0;
  #behindMsMax = 0;

  constructor(world: World, setting: ClockSetting, cpu?: SimulatedCpu) {
    const { skewMs, rate } = setting;
    this.#world = world;
    this.#setting = setting;
    this.#cpu = cpu;
    this.#rate = rate;
    this.#anchorTrueMs = world.nowMs;
    this.#anchorLocalMs = 1_000;
    this.#offsetMs = epochMs + world.nowMs + skewMs - this.#anchorLocalMs;
  }

  monotonicMs(): number {
    const nowMs = this.#suspendedAtMs ?? this.#world.nowMs + (this.#cpu?.aheadMs ?? 0);
    return this.#anchorLocalMs + (nowMs - this.#anchorTrueMs) * this.#rate;
  }

  /** Returns the wall clock's time in whole Unix milliseconds, as `Date.now()` does. */
  nowMs(): number {
    const nowMs = this.#wallMs();
    const aheadMs = nowMs - this.#misledNowMs() - (epochMs + this.#world.nowMs);
    if (aheadMs > this.#aheadMsMax) this.#aheadMsMax = aheadMs;
    else if (-aheadMs > this.#behindMsMax) this.#behindMsMax = -aheadMs;
    return nowMs;
  }

  /** The furthest that any reading of the wall clock was ahead of true time, and behind it. */
  get errorsMs(): { readonly aheadMs: number; readonly behindMs: number } {
    return { aheadMs: this.#aheadMsMax, behindMs: this.#behindMsMax };
  }

  /** Converts a duration on this machine's monotonic clock to true milliseconds. */
  trueDelayMs(localMs: number): number {
    return localMs / this.#rate;
  }

  get rate(): number {
    return this.#rate;
  }

  setRate(rate: number): void {
    this.#anchor();
    this.#rate = rate;
  }

  /** Sets the wall clock forward (positive) or back. */
  jump(byMs: number): void {
    this.#offsetMs += byMs;
  }

  /** Works like `jump`, for an error that the cluster must not follow. So the checkers get no tolerance for it. */
  mislead(byMs: number): void {
    this.jump(byMs);
    this.#misledMs += byMs;
  }

  /** Adds to the rate of both clocks. As with `mislead`, `errorsMs` leaves out the error that this builds up. */
  misleadRate(by: number): void {
    this.setRate(this.#rate + by);
    this.#misledRate += by;
  }

  /** The wall clock stands still until `thaw`. */
  freeze(): void {
    this.#frozenAtMs ??= this.monotonicMs() + this.#offsetMs;
  }

  /**
   * @param catchUp If true, the wall clock skips the time that it missed. If false, it continues from where
   * it stopped.
   */
  thaw({ catchUp }: { readonly catchUp: boolean }): void {
    if (this.#frozenAtMs !== undefined && !catchUp) this.#offsetMs = this.#frozenAtMs - this.monotonicMs();
    this.#frozenAtMs = undefined;
  }

  /** The whole machine is suspended, as virtual machines are: even its monotonic clock stands still until `resume`. */
  suspend(): void {
    if (this.#suspendedAtMs !== undefined) return;
    this.#anchor();
    this.#suspendedAtMs = this.#world.nowMs;
  }

  /** @param wallKnows If true, the wall clock skips forward by the time that the machine was suspended. */
  resume({ wallKnows }: { readonly wallKnows: boolean }): void {
    if (this.#suspendedAtMs === undefined) return;
    if (wallKnows) this.#offsetMs += (this.#world.nowMs - this.#suspendedAtMs) * this.#rate;
    this.#anchorTrueMs = this.#world.nowMs;
    this.#suspendedAtMs = undefined;
  }

  /** Undoes all clock faults. The clocks return to the skew and the rate that they started with. */
  synchronise(): void {
    this.#frozenAtMs = undefined;
    this.resume({ wallKnows: true });
    this.setRate(this.#setting.rate);
    this.#offsetMs = epochMs + this.#world.nowMs + this.#setting.skewMs - this.monotonicMs();
  }

  /** Returns how far the wall clock is ahead of true time now. This does not count as a reading for `errorsMs`. */
  skewMs(): number {
    return this.#wallMs() - (epochMs + this.#world.nowMs);
  }

  #wallMs(): number {
    return Math.floor(this.#frozenAtMs ?? this.monotonicMs() + this.#offsetMs);
  }

  #misledNowMs(): number {
    return this.#misledMs + (this.#world.nowMs - this.#anchorTrueMs) * this.#misledRate;
  }

  #anchor(): void {
    this.#misledMs = this.#misledNowMs();
    this.#anchorLocalMs = this.monotonicMs();
    this.#anchorTrueMs = this.#suspendedAtMs ?? this.#world.nowMs;
  }
}
