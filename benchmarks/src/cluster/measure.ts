import { onInterruption } from '../interruption.js';
import { progressOf, say } from './progress.js';
import type { Report, Result } from './result.js';
import { runPlan } from './run-plan.js';
import { Stage } from './stage.js';
import type { Step } from './step.js';
import type { PrepareOptions } from './target.js';

/** Stops all servers and deletes their data when the work ends, or at a signal. */
export async function withStage<Value>(
  options: PrepareOptions,
  work: (stage: Stage) => Promise<Value>,
): Promise<Value> {
  const stage = new Stage(options);
  const stopListening = onInterruption(() => void stage.close());
  try {
    return await work(stage);
  } finally {
    await stage.close();
    stopListening();
  }
}

/** After a signal it resolves with what was measured until then. A step that fails sets the exit code. */
export async function measureSteps(
  steps: readonly Step[],
  options: PrepareOptions,
): Promise<Pick<Report, 'results' | 'failures'>> {
  const results: Result[] = [];
  const failures: string[] = [];
  await withStage(options, (stage) =>
    runPlan(steps, {
      stage,
      onResult(result) {
        results.push(result);
        say(progressOf(result));
      },
      onFailure({ part }, error) {
        failures.push(`${part}: ${error instanceof Error ? error.message : String(error)}`);
        say(failures.at(-1)!);
      },
    }),
  );
  if (failures.length > 0) process.exitCode ??= 1;
  return { results, failures };
}
