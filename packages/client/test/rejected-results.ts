import { isKvError } from '../src/index.js';

/** Returns the result of each key of a `…Many` call that must reject. */
export function rejectedResults(call: Promise<unknown>): Promise<readonly unknown[]> {
  return call.then(
    () => Promise.reject(new Error('the call did not reject')),
    (error: unknown) => {
      if (isKvError(error) && error.results !== undefined) return error.results;
      throw error;
    },
  );
}
