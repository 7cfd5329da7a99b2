import { describeLock, describeOperation, describeUpdate } from '@kv/testing/checkers';

import type { RunResult } from './run-plan.js';
import type { RunViolation } from './run-violation.js';

/** The trace is shown from this long before the first operation concerned until this long after the last. */
const marginMs = 30;
const linesMax = 250;

/** Formats a violation for a person, with the operations concerned and the trace around them. */
export function explain(result: RunResult, violation: RunViolation): string {
  const { operations, updates = [], locks = [] } = result.history;
  const concerned = [
    ...operations.map((operation) => ({ ...operation, tell: () => describeOperation(operation) })),
    ...updates.map((update) => ({ ...update, tell: () => describeUpdate(update) })),
    ...locks.map((lock) => ({ ...lock, tell: () => describeLock(lock) })),
  ].filter(({ id }) => violation.operations.includes(id));
  const beganMs = Math.min(...concerned.map(({ beganMs }) => beganMs));
  const endedMs = Math.max(...concerned.map(({ endedMs }) => (endedMs === Infinity ? 0 : endedMs)));
  const isNear = (atMs: number): boolean => atMs >= beganMs - marginMs && atMs <= endedMs + marginMs;
  const around = result.trace.filter(({ atMs, who }) => who === 'fault' || isNear(atMs));
  const lines = around.slice(0, linesMax).map(({ atMs, who, text }) => {
    return `${atMs.toFixed(3).padStart(12)} ${who.padEnd(9)} ${text}`;
  });
  const more = around.length > linesMax ? [`  ... and ${around.length - linesMax} lines more`] : [];
  return [
    `${violation.checker}: ${violation.message}`,
    ...concerned.map(({ tell }) => `  ${tell()}`),
    'faults, and what happened around these operations:',
    ...lines,
    ...more,
  ].join('\n');
}
