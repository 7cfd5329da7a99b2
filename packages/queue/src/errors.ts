import { checkNames } from '@kv/arguments';

import { checkNumber, checkType } from './checks.js';
import { delayMsMax } from './limits.js';

const optionNames = new Set(['cause']);

/** A handler throws this to stop all workers from starting jobs for a time. Its job keeps its place, and loses no attempt. */
export class RateLimitError extends Error {
  override readonly name = 'RateLimitError';
  readonly delayMs: number;

  constructor(delayMs: number, options: ErrorOptions = {}) {
    // The type `ErrorOptions` admits a caught error too. Refusing it would make the job fail instead of wait.
    if (!(options instanceof Error)) checkNames(options, optionNames);
    checkType('the delay of a RateLimitError', delayMs, 'number');
    checkNumber('the delay of a RateLimitError', delayMs, { min: 0, max: delayMsMax });
    super(`no job may start for ${delayMs} ms`, options);
    this.delayMs = delayMs;
  }
}

/** Says why `queue.result` has no result. */
export class JobResultError extends Error {
  override readonly name = 'JobResultError';
  /** A `missing` job was cancelled or never added, or its result has expired. With `not-kept`, the job may well succeed. */
  readonly reason: 'dead' | 'missing' | 'not-kept';

  constructor(reason: JobResultError['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}
