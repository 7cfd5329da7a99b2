import { AsyncLocalStorage } from 'node:async_hooks';
import vm from 'node:vm';

import { TestEnvironment } from 'jest-environment-node';

/**
 * Jest creates an `AsyncLocalStorage` for each file, to tell concurrent tests apart. With it, a test fails if it awaits a rejection
 * after that has happened. Jest's `waitForUnhandledRejections` is no remedy, because virtual time runs on during its real timers.
 * Jest does not expose the storage, so it is noted when it is used.
 */
const enabledStorages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  enabledStorages.add(this);
  return run.apply(this, args);
};

/**
 * Jest's Node environment with an ordinary global object. Jest puts a proxy behind the global object, so that every use of `Math`,
 * `Map` or `Infinity` leaves the optimized code, which slows down the engine and the simulator.
 */
export default class PlainGlobalsEnvironment extends TestEnvironment {
  constructor(config, context) {
    // A test runs in the folder of its package, also when jest was started at the root.
    process.chdir(config.projectConfig.rootDir);
    // Jest has no option for the kind of context that it creates.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(config, context);
    } finally {
      vm.createContext = createContext;
    }
  }

  /** Without its storage, jest reports an uncaught error for the whole file and not for one test. */
  handleTestEvent({ name, test }) {
    if (name !== 'teardown' && (name !== 'test_fn_start' || test.concurrent)) return;
    for (const storage of enabledStorages) storage.disable();
    enabledStorages.clear();
  }
}
