import {
  beforeWrite,
  checkNames,
  type FailedCall,
  manyError,
  nameCall,
  nameOfType,
  namingCall,
  traceToCaller,
  withCall,
} from '@kv/arguments';
import { isKvError, type KvError } from '@kv/errors';

import { callContext } from '../../diagnostics.js';
import { timeoutMsDefault } from '../../limits.js';
import { manyBytesMax, manyUnderWayFirst, manyUnderWayMax, manyUnderWayMin } from '../../limits/load.js';
import { manyOnSlowLineMax } from '../../limits/slow-lines.js';
import type { Attempts } from '../../operations/attempts.js';
import type { Operation, Waiter } from '../../operations/lifecycle/base-operation.js';
import { whenAwaited } from './caller.js';

/** Any iterable or async iterable, such as an array, a Map, a Set or a generator. */
export type Many<Item> = Iterable<Item> | AsyncIterable<Item>;

export interface ManyPorts<Item, T> extends Omit<FailedCall, 'key'> {
  readonly isWrite: boolean;
  /** Each operation checks the options too, but a call without items has none. */
  readonly optionNames?: ReadonlySet<string>;
  readonly attempts: Attempts;
  readonly operationOf: (item: Item) => Operation<T>;
  /** Returns the key that an item's error names. By default that is the item itself. */
  readonly keyOf?: (item: Item) => unknown;
}

/**
 * Runs one operation per item, and resolves to their results in order. If some fail with a KvError, it still runs the others, and then
 * rejects with `manyError`. Any other error, such as a signal's reason or a TypeError, rejects the call once nothing is in flight.
 */
export function runMany<Item, T>(items: Many<Item>, ports: ManyPorts<Item, T>): Promise<T[]> {
  return new Promise((resolve, reject) => {
    namingCall(ports, () => checkOptions(ports));
    new ManyOperations(iteratorOf(items), ports, { resolve, reject }).proceed();
  });
}

function checkOptions({
  options,
  optionNames,
  isWrite,
}: Omit<ManyPorts<never, unknown>, 'operationOf'>): void {
  if (optionNames === undefined) return;
  if (isWrite) beforeWrite(() => checkNames(options!, optionNames));
  else checkNames(options!, optionNames);
}

/** A generator is read only as there is room. A collection is copied, because the caller may change it meanwhile. */
function iteratorOf<Item>(items: Many<Item>): Iterator<Item> | AsyncIterator<Item> {
  checkMany(items);
  if (Symbol.asyncIterator in items) return items[Symbol.asyncIterator]();
  const iterator = items[Symbol.iterator]();
  return (iterator as unknown) === items ? iterator : [...items].values();
}

/** @throws TypeError unless the items are iterable. Strings and byte arrays are refused, because the caller means them as one key. */
export function checkMany(items: unknown): void {
  const isObject = typeof items === 'object' && items !== null && !ArrayBuffer.isView(items);
  if (isObject && (Symbol.asyncIterator in items || Symbol.iterator in items)) return;
  const hint = typeof items === 'object' ? ' (Object.entries and Object.keys make one of an object)' : '';
  throw new TypeError(`an array or another iterable is needed, not ${nameOfType(items)}${hint}`);
}

interface Outcome<T> {
  readonly resolve: (results: T[] | Promise<T[]>) => void;
  readonly reject: (reason: unknown) => void;
}

class ManyOperations<Item, T> implements Waiter<T> {
  readonly #items: Iterator<Item> | AsyncIterator<Item>;
  readonly #ports: ManyPorts<Item, T>;
  readonly #outcome: Outcome<T>;
  /** Later items begin when answers arrive, which may be in the context of any other call. */
  readonly #context = callContext();
  /** The place of an operation in flight holds its key, which an error will need. */
  readonly #results: unknown[] = [];
  #hasErrors = false;
  /** The size of each operation, by its place. */
  readonly #bytes: number[] = [];
  #bytesUnderWay = 0;
  #underWay = 0;
  /** Set while an item is being read from the iterator, or its operation is being started. */
  #isDrawing = false;
  #isDrawn = false;
  #draining: Promise<void> | undefined;
  #failure: { readonly reason: unknown } | undefined;

  constructor(items: Iterator<Item> | AsyncIterator<Item>, ports: ManyPorts<Item, T>, outcome: Outcome<T>) {
    this.#items = items;
    this.#ports = ports;
    this.#outcome = outcome;
  }

  proceed(): void {
    if (!this.#isDrawing) {
      if (this.#context === undefined) this.#draw();
      else this.#context.runInAsyncScope(() => this.#draw());
    }
    if (this.#underWay > 0) return;
    if (this.#failure !== undefined) this.#outcome.reject(this.#failure.reason);
    else if (this.#isDrawn)
      this.#outcome.resolve(this.#hasErrors ? whenAwaited(this.#throwErrors) : (this.#results as T[]));
  }

  readonly #throwErrors = (): never => {
    const failures = this.#results.filter(isKvError);
    traceToCaller(failures);
    throw withCall(manyError(this.#results, failures, this.#ports), this.#ports);
  };

  #draw(): void {
    this.#isDrawing = true;
    try {
      while (this.#takesMore()) {
        const step = this.#items.next();
        if ('then' in step) {
          this.#ports.attempts.backPressure.countWait(1);
          step.then(this.#drawn, this.#drawingFailed);
          return;
        }
        this.#begin(step);
      }
    } catch (reason) {
      this.#fail(reason);
    }
    this.#isDrawing = false;
  }

  #takesMore(): boolean {
    if (this.#isDrawn || this.#failure !== undefined) return false;
    if (this.#underWay === 0) return true;
    if (!this.#isWithinBounds()) return false;
    const { backPressure } = this.#ports.attempts;
    if (this.#underWay < manyUnderWayMin || !backPressure.needsDrain) return true;
    this.#draining ??= backPressure.drained().then(() => {
      this.#draining = undefined;
      // The call may have ended meanwhile. Ending it again would make a rejection that nobody handles.
      if (!this.#isDrawn) this.proceed();
    });
    return false;
  }

  /** Half of the client's bounds is left to other operations. */
  #isWithinBounds(): boolean {
    const { load, options, ended, overload } = this.#ports.attempts;
    const bytesMax = Math.min(manyBytesMax, options.bytesMax / 2);
    const underWayMax = this.#ports.isWrite && overload.isLineSlow ? manyOnSlowLineMax : manyUnderWayMax;
    return (
      !overload.isLineFull &&
      this.#underWay < Math.min(underWayMax, manyUnderWayFirst * (1 + ended)) &&
      load.operations < options.operationsMax / 2 &&
      // A call with small values continues even while other calls have large ones in flight.
      (load.bytes < bytesMax || this.#bytesUnderWay < bytesMax / 16)
    );
  }

  readonly #drawn = (step: IteratorResult<Item>): void => {
    this.#begin(step);
    this.#ports.attempts.backPressure.countWait(-1);
    this.#isDrawing = false;
    this.proceed();
  };

  readonly #drawingFailed = (reason: unknown): void => {
    this.#fail(reason);
    this.#ports.attempts.backPressure.countWait(-1);
    this.#isDrawing = false;
    this.proceed();
  };

  #begin(step: IteratorResult<Item>): void {
    if (step.done === true) {
      this.#isDrawn = true;
      return;
    }
    const place = this.#results.length;
    this.#results.push(step.value);
    this.#underWay += 1;
    try {
      if (this.#ports.keyOf !== undefined) this.#results[place] = this.#ports.keyOf(step.value);
      const operation = this.#ports.operationOf(step.value);
      operation.isBulk = operation.bounds.timeoutMs >= timeoutMsDefault;
      this.#ports.attempts.begin(operation, this, place);
      this.#bytes[place] = operation.bytes;
      this.#bytesUnderWay += operation.bytes;
    } catch (error) {
      this.#bytes[place] = 0;
      this.reject(error, place);
    }
  }

  readonly resolve = (value: T, place: number): void => {
    this.#settle(value, place);
  };

  readonly reject = (reason: unknown, place: number): void => {
    const { operation, prefix, options } = this.#ports;
    // A signal's reason rejects the whole call even if it is a KvError, as that of a lost lock is.
    if (!isKvError(reason) || reason === options?.signal?.reason) this.#fail(reason);
    else nameCall(reason, { operation, key: this.#results[place], prefix, options });
    this.#hasErrors = true;
    this.#settle(reason as KvError, place);
  };

  #settle(result: T | KvError, place: number): void {
    this.#results[place] = result;
    this.#bytesUnderWay -= this.#bytes[place]!;
    this.#underWay -= 1;
    this.proceed();
  }

  #fail(reason: unknown): void {
    if (this.#failure !== undefined) return;
    this.#failure = { reason };
    // Closing the iterator frees what it holds, such as the stream of a scan.
    new Promise((resolve) => resolve(this.#items.return?.())).catch(() => undefined);
  }
}
