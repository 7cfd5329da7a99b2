/**
 * Holds a write back until the cluster allows large values (rule 36). That cannot be undone, so it is asked for only after the request has
 * been validated. The request then begins again, with all its checks.
 */
import { placeOf, valueBytesMaxBeforeUpgrade, withPlace } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { errorWithOutcome } from '../errors.js';
import type { RunningOperation, Submit } from './caller.js';
import { boundedTimeoutMs, type Context } from './context.js';

/** Interrupts the checks of a request that has to wait. No caller sees this error. */
export class FirstLargeValue extends Error {
  readonly context: Context;
  /** The place of the value, if the request is a commit. */
  readonly place: string | undefined;

  constructor(context: Context, place: string | undefined) {
    super('the cluster does not allow large values yet');
    this.context = context;
    this.place = place;
  }
}

/**
 * @param index the position of the value among the writes of a commit
 * @throws FirstLargeValue if the value is large, and this member does not know yet that such values are
 * allowed
 */
export function checkValueIsAllowed(context: Context, value: Uint8Array | undefined, index?: number): void {
  if (value === undefined || value.length <= valueBytesMaxBeforeUpgrade) return;
  if (context.largeValues?.areAllowed() === false)
    throw new FirstLargeValue(context, index === undefined ? undefined : placeOf('writes', index));
}

/** Makes an operation begin once large values are allowed. Every failure before that is `not-applied`. */
export function onceAllowed<Request, Result>(
  { context, place }: FirstLargeValue,
  begin: Submit<Request, Result>,
): Submit<Request, Result> {
  return (request, options, caller) => {
    const { clock, timers, largeValues } = context;
    const timeoutMs = boundedTimeoutMs(context, options);
    const endsAtMs = clock.monotonicMs() + timeoutMs;
    let isWaiting = true;
    let running: RunningOperation | undefined;
    const endWait = (act: () => void): void => {
      if (!isWaiting) return;
      isWaiting = false;
      cancelTimer();
      act();
    };
    const fail = (error: unknown): void =>
      endWait(() => caller.reject(errorWithOutcome(withPlace(error, place), 'not-applied')));
    const run = (): void => {
      const leftMs = Math.floor(endsAtMs - clock.monotonicMs());
      running = begin(request, { client: options.client, timeoutMs: leftMs }, caller);
    };
    const cancelTimer = timers.after(timeoutMs, () =>
      fail(new KvError('timeout', 'the deadline passed before the members had allowed values above 1 MiB')),
    );
    largeValues!.allow().then(() => endWait(run), fail);
    return {
      abandon: (cause) => {
        fail(new KvError('timeout', 'the caller gave up', { cause }));
        running?.abandon(cause);
      },
    };
  };
}
