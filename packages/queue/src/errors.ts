import { checkNames } from '@kv/arguments';

import { checkNumber, checkType } from './checks.js';
import { delayMsMax } from './limits.js';
import { checkGroup } from './options.js';

export interface RateLimitOptions extends ErrorOptions {
  /** Only the jobs of this group wait. With `undefined`, the whole queue does. */
  readonly group?: string | undefined;
}

const optionNames = new Set(['group', 'cause']);

/** A handler throws this to stop all workers from starting jobs, or those of one group, for a time. Its job loses no attempt. */
export class RateLimitError extends Error {
  override readonly name = 'RateLimitError';
  readonly delayMs: number;
  readonly group: string | undefined;

  constructor(delayMs: number, options: RateLimitOptions = {}) {
    // Programs pass a caught error here too. Refusing it would make the job fail instead of wait.
    const group = options instanceof Error ? undefined : checkNames(options, optionNames).group;
    if (group !== undefined) checkGroup(group);
    checkType('the delay of a RateLimitError', delayMs, 'number');
    checkNumber('the delay of a RateLimitError', delayMs, { min: 0, max: delayMsMax });
    super(`no job ${group === undefined ? '' : 'of the group '}may start for ${delayMs} ms`, options);
    this.delayMs = delayMs;
    this.group = group;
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
