/**
 * The checks for methods that have no parameter for options. JavaScript lets a caller pass some all the same, as in
 * `batch(operations, { ttlMs })`. Such a method ends with `...rest: NoOptions`, and hands `rest` to one of these functions.
 *
 * A method that serves as a callback is handed an index, an event or an error. Those are no options, so they pass.
 */
import { beforeWrite } from '../errors/not-applied.js';
import { checkNames } from './option-names.js';
import { isOrdinaryObject } from './options-object.js';

/** A rest parameter of this type changes neither the signature of a method nor its `length`. */
export type NoOptions = [];

const noNames: ReadonlySet<string> = new Set();
const clientReadNames: ReadonlySet<string> = new Set(['signal', 'timeoutMs', 'consistency']);

/** @throws KvError `invalid-argument` if the caller has passed an option */
export function checkNoOptions(rest: readonly unknown[]): void {
  if (rest.length > 0) beforeWrite(() => checkFirst(rest, noNames));
}

/** Does the same for a method that returns a promise. Returns a rejected one, or undefined if the call may go on. */
export function rejectOptions(rest: readonly unknown[]): Promise<never> | undefined {
  try {
    checkNoOptions(rest);
    return undefined;
  } catch (error) {
    // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- It is passed on as it was thrown.
    return Promise.reject(error);
  }
}

/** Wraps a function that has no optional parameter, so that it throws if options follow its arguments. */
export function withoutOptions<Given extends unknown[], Result>(
  call: (...given: Given) => Result,
): (...given: Given) => Result {
  return (...given) => {
    checkNoOptions(given.slice(call.length));
    return call(...given);
  };
}

/**
 * Returns a method without parameters that programs take from its object and pass on, as in `work().then(lock.release)`. Its argument
 * is then somebody's result, and no option. So `call` gets the arguments only if the method is called on an object that has it.
 */
export function detachable<Result>(call: (rest: readonly unknown[]) => Result): () => Result {
  return function method(this: unknown, ...rest: readonly unknown[]) {
    if (rest.length === 0) return call(rest);
    const members = Object.values(Object.getOwnPropertyDescriptors(this ?? {}));
    return call(members.some(({ value }) => value === method) ? rest : []);
  };
}

/**
 * Accepts only the options of a client's read, so that one helper function can read from a client, a store, a transaction or a mirror.
 *
 * @throws KvError `invalid-argument` for any other option
 */
export function checkReadOptions(rest: readonly unknown[]): void {
  if (rest.length > 0) checkFirst(rest, clientReadNames);
}

function checkFirst([options]: readonly unknown[], names: ReadonlySet<string>): void {
  if (isOrdinaryObject(options)) checkNames(options, names);
}
