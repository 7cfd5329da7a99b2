import vm from 'node:vm';

import { TestEnvironment } from 'jest-environment-node';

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
}
