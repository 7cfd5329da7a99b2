import type { BasePorts } from '../base-ports.js';

/** Limits the rate of warnings that callers can provoke. Warnings beyond the limit are counted, and the next line tells their number. */
export function throttledWarnings(
  linesPerSecondMax: number,
  { clock, logger }: Pick<BasePorts, 'clock' | 'logger'>,
): (fields: object, message: string) => void {
  let secondEndsMs = -Infinity;
  let lines = 0;
  let linesLeftOut = 0;
  return (fields, message) => {
    const nowMs = clock.monotonicMs();
    if (nowMs >= secondEndsMs) {
      secondEndsMs = nowMs + 1_000;
      lines = 0;
    }
    lines += 1;
    if (lines > linesPerSecondMax) linesLeftOut += 1;
    else {
      logger.warn(linesLeftOut === 0 ? fields : { ...fields, linesLeftOut }, message);
      linesLeftOut = 0;
    }
  };
}
