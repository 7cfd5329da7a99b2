/** The process that runs the loads of one side, as a user's application would. */
import { closedLoop } from '../harness/index.js';
import { serveParent } from '../harness/worker-process.js';
import { endedChildrenCpuUs } from '../harness/process-usage.js';
import { dataOf } from './inputs.js';
import { loads } from './loads.js';
import type { Load, StartedLoad, Target } from './table.js';

let load: Load;
let started: StartedLoad | undefined;
let operationsBefore = 0;

const functions = {
  async start({ name, target }: { readonly name: string; readonly target: Target }): Promise<void> {
    const index = loads.findIndex((each) => each.name === name);
    load = loads[index]!;
    started = await load.start(target, dataOf(load.input, `load${index}:`));
  },

  async refill(): Promise<void> {
    if (load.deletes) await started!.fill();
  },

  /** Returns the number of operations, and the CPU time of the programs that they ran. */
  async runTurn(forMs: number): Promise<{ readonly operations: number; readonly childrenUs: number }> {
    const endMs = performance.now() + forMs;
    const childrenBeforeUs = endedChildrenCpuUs();
    const operations = await closedLoop(
      (number) => Promise.resolve(started!.operation(operationsBefore + number)),
      load.inFlight,
      (count) => (load.deletes ? count < load.input.groups : count === 0 || performance.now() < endMs),
    );
    operationsBefore += operations;
    return { operations, childrenUs: endedChildrenCpuUs() - childrenBeforeUs };
  },

  async stop(): Promise<void> {
    await started?.close();
    started = undefined;
  },
};

export type ApplicationFunctions = typeof functions;

serveParent(functions);
