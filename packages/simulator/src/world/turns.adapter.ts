/**
 * Runs steps so that all promise reactions of one step finish before the next step begins. Node drains its
 * microtasks between two immediates of one turn. A batch of immediates therefore costs a fraction of a
 * microsecond per step, where one turn per step would cost several.
 *
 * The globals are saved before the traps are set: the simulation needs them, but code under test must not use
 * them.
 */
const { setImmediate: nextImmediate, process: ownProcess } = globalThis;

const stepsPerTurn = 256;

let isInBatch = false;

/**
 * Returns whether a step or one of its promise reactions is running. The immediates of a batch follow each other directly, so all other
 * code of the process runs between two batches.
 */
export const isStepping = (): boolean => isInBatch;

/** Calls `step` until it returns false or throws. */
export function runSteps(step: () => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let isOver = false;
    function once(): void {
      if (isOver) return;
      isInBatch = true;
      try {
        if (step()) return;
        resolve();
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
      isOver = true;
      isInBatch = false;
    }
    function turn(): void {
      if (isOver) return;
      isInBatch = false;
      for (let count = 0; count < stepsPerTurn; count += 1) nextImmediate(once);
      nextImmediate(turn);
    }
    turn();
  });
}

/** Reports unhandled promise rejections to `tell`, until the returned function is called. */
export function onUnhandledRejection(tell: (reason: unknown) => void): () => void {
  ownProcess.on('unhandledRejection', tell);
  return () => void ownProcess.off('unhandledRejection', tell);
}
