/** Who waits for one operation: one of the two is called, once. */
export interface Caller<Result> {
  resolve(result: Result): void;
  /** With a KvError. */
  reject(error: unknown): void;
}

/** An operation under way. */
export interface RunningOperation {
  /** Nobody waits any more: it ends, and a write gets no other timestamp (rule 4). No effect once it has ended. */
  abandon(cause?: unknown): void;
}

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
