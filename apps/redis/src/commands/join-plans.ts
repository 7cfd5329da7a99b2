import type { Reply } from '../resp/reply.js';
import { applyAll, hints, isOneKey, type Plan, type Step } from './step.js';

/**
 * One plan for the commands of a transaction, whose reply is the array of theirs. On one key they become one step, and so one conditional
 * write. On several keys they run like a pipeline.
 */
export function joinPlans(plans: readonly Plan[]): Plan {
  const steps = plans.flatMap((plan) => plan.steps);
  const combine = (replies: readonly Reply[]): Reply => {
    let end = 0;
    return plans.map((plan) => plan.combine(replies.slice(end, (end += plan.steps.length))));
  };
  if (steps.length > 0 && isOneKey(steps.map(({ key }) => key))) {
    return { steps: [joinSteps(steps)], combine: ([replies]) => combine(replies as readonly Reply[]) };
  }
  return { steps, combine, positions: plans.flatMap((plan, position) => plan.steps.map(() => position)) };
}

function joinSteps(steps: readonly Step[]): Step {
  const hint = [hints.reads, hints.overwrites].find(({ kind }) =>
    steps.every((step) => step.hint.kind === kind),
  );
  return {
    key: steps[0]!.key,
    hint: hint ?? hints.changes,
    apply: (entry, nowMs) => applyAll(steps, entry, nowMs),
  };
}
