import type { CallOptions } from './requests.js';

/** Receives the result of one operation. Exactly one of the two methods is called, once. */
export interface Caller<Result> {
  resolve(result: Result): void;
  /** The error is a KvError, or a TypeError for an argument of the wrong type. */
  reject(error: unknown): void;
}

/** An operation in flight. */
export interface RunningOperation {
  /**
   * Ends the operation because its caller no longer waits. A write then gets no further timestamp (rule *Giving up*). Does
   * nothing if the operation has ended.
   */
  abandon(cause?: unknown): void;
}

/** Begins an operation. The caller may get its result before this returns, and may abandon the operation if it no longer waits. */
export type Submit<Request, Result> = (
  request: Request,
  options: CallOptions,
  caller: Caller<Result>,
) => RunningOperation;

/** An operation as a promise, which is abandoned once the signal says that its client is gone. */
export function promised<Result>(
  begin: (caller: Caller<Result>) => RunningOperation,
  signal: AbortSignal | undefined,
): Promise<Result> {
  let running: RunningOperation | undefined;
  const result = new Promise<Result>((resolve, reject) => {
    running = begin({ resolve, reject });
  });
  if (signal === undefined) return result;
  const abandon = (): void => running?.abandon(signal.reason);
  if (signal.aborted) abandon();
  else signal.addEventListener('abort', abandon, { once: true });
  return result.finally(() => signal.removeEventListener('abort', abandon));
}

export function started<Operation extends RunningOperation & { start(): void }>(
  operation: Operation,
): Operation {
  operation.start();
  return operation;
}
