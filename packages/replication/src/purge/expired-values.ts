import type { DelayTimers } from '@kv/arguments';
import { type HybridLogicalClock, physicalMs, timestampOf } from '@kv/hlc';
import type { StorageEngine } from '@kv/storage';

import { expiredValuesIntervalMs, expiredValuesKeptMs } from '../limits.js';

/** Drops the values of expired records (rule *Expiry*). The small remainder still identifies the record. */
export interface ExpiredValues {
  start(): void;
  stop(): void;
}

export interface ExpiredValuesPorts {
  readonly engine: Pick<StorageEngine, 'nextExpiryMs' | 'dropExpired' | 'persistCeiling'>;
  readonly hlc: HybridLogicalClock;
  /** Judges this member's clock, because a fast clock would drop values that are still alive. */
  readonly clockFence: { verdict(): 'ok' | 'jumped' | 'disagrees'; agreedMs(): number };
  readonly timers: DelayTimers;
  /** Returns whether peers have compared their clocks with this member's. */
  mayDrop(): boolean;
  readonly logger: { warn(fields: object, message: string): void };
}

export function createExpiredValues(ports: ExpiredValuesPorts): ExpiredValues {
  const { engine, hlc, clockFence, timers, logger } = ports;
  let cancelTimer: () => void = () => undefined;
  let isStopped = false;

  /**
   * Drops only values that have expired by every healthy clock and by the agreed time, and that stay expired for this member after a crash.
   */
  async function drop(): Promise<void> {
    if (!ports.mayDrop() || clockFence.verdict() !== 'ok') return;
    const throughMs = Math.min(
      physicalMs(hlc.wallTime()) - expiredValuesKeptMs,
      Math.floor(clockFence.agreedMs()),
    );
    if (engine.nextExpiryMs > throughMs) return;
    if (physicalMs(hlc.ceiling()) <= throughMs) {
      const ceiling = timestampOf(throughMs + 1);
      await engine.persistCeiling(hlc.ceilingFor(ceiling));
      hlc.ceilingPersisted(ceiling);
    }
    if (!isStopped) engine.dropExpired(throughMs);
  }

  async function turn(): Promise<void> {
    try {
      await drop();
    } catch (error) {
      if (!isStopped) logger.warn({ err: error }, 'the values of expired records were not dropped');
    }
    next();
  }

  function next(): void {
    if (!isStopped) cancelTimer = timers.after(expiredValuesIntervalMs, () => void turn());
  }

  return {
    start: next,
    stop: () => {
      isStopped = true;
      cancelTimer();
    },
  };
}
