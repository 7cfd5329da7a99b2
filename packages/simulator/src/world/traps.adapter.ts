/**
 * While a simulation runs, real time, real timers and real randomness are out of bounds: one use, and the same seed
 * would not give the same run. Each use is reported and throws.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';

import { isStepping } from './turns.adapter.js';

type Property = readonly [object: object, name: string];

const trapped: readonly Property[] = [
  [Date, 'now'],
  [Math, 'random'],
  [performance, 'now'],
  [AbortSignal, 'timeout'],
  [process, 'hrtime'],
  [process.hrtime, 'bigint'],
  ...['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'fetch'].map((name): Property => [
    globalThis,
    name,
  ]),
  ...['setTimeout', 'setInterval', 'setImmediate'].map((name): Property => [timers, name]),
  ...['randomBytes', 'randomFill', 'randomFillSync', 'randomInt', 'randomUUID'].map((name): Property => [
    crypto,
    name,
  ]),
  ...['getRandomValues', 'randomUUID'].map((name): Property => [globalThis.crypto, name]),
];

type Check = (what: string) => void;

/**
 * Sets all traps, and returns a function that removes them. The traps are global, so only one simulation can
 * run in a process at a time.
 *
 * @param onUse Receives the name of the function that was used, and the stack of its caller.
 */
export function setTraps(onUse: (use: string) => void): () => void {
  const check: Check = (what) => {
    // Some trapped objects are shared with the rest of the process, such as a test runner, whose timers and sockets must go on working.
    if (!isStepping()) return;
    const error = new Error(
      `${what} is out of bounds in a simulation, because it would make runs differ: use the scenario's sleep, nowMs or random, or an injected port`,
    );
    onUse([what, ...(error.stack?.split('\n').slice(1) ?? [])].join('\n'));
    throw error;
  };
  const restore = trapped.map(([object, name]) => replace(object, name, check));
  const RealDate = globalThis.Date;
  globalThis.Date = trappedDate(RealDate, check);
  syncBuiltinESMExports();
  return () => {
    globalThis.Date = RealDate;
    for (const undo of restore) undo();
    syncBuiltinESMExports();
  };
}

function replace(object: object, name: string, check: Check): () => void {
  const before = Object.getOwnPropertyDescriptor(object, name);
  const real = Reflect.get(object, name) as ((...args: unknown[]) => unknown) | undefined;
  // Node can be started without `fetch`.
  if (real === undefined) return () => undefined;
  Object.defineProperty(object, name, {
    configurable: true,
    writable: true,
    enumerable: before?.enumerable ?? true,
    value: new Proxy(real, {
      apply(target, self, args: unknown[]) {
        check(name);
        return target.apply(self, args);
      },
    }),
  });
  return () => {
    if (before === undefined) Reflect.deleteProperty(object, name);
    else Object.defineProperty(object, name, before);
  };
}

/** `new Date()` and `Date()` read the clock; `new Date(value)` does not. */
function trappedDate(RealDate: DateConstructor, check: Check): DateConstructor {
  return new Proxy(RealDate, {
    construct(target, args: unknown[]) {
      if (args.length === 0) check('new Date()');
      return Reflect.construct(target, args) as Date;
    },
    apply(target) {
      check('Date()');
      return target();
    },
  });
}
