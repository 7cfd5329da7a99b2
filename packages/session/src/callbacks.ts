import { callbackify } from 'node:util';

export type Callback<Result = void> = (error: unknown, result?: Result) => void;

/** Passes the result to the callback. An error that the callback throws is not reported as the store's. */
export function answer<Result>(callback: Callback<Result> = ignore, work: () => Promise<Result>): void {
  callbackify(work)(callback);
}

const ignore = (): void => undefined;
