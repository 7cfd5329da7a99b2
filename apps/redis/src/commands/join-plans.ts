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
  return { steps, combine, positions: positionsOf(plans) };
}

/** An unlock stands near the end of its transaction, so the last commands always keep their order. */
const orderedCommands = 16;

/** Caches clear themselves by thousands of deletes in a row. These share one position, as the keys of one DEL do. */
function positionsOf(plans: readonly Plan[]): number[] {
  const isDelete = (plan: Plan | undefined): boolean => plan?.steps[0]?.hint === hints.deletes;
  let position = 0;
  return plans.flatMap((plan, index) => {
    const joinsPrevious =
      isDelete(plan) && isDelete(plans[index - 1]) && index < plans.length - orderedCommands;
    if (!joinsPrevious) position += 1;
    return plan.steps.map(() => position);
  });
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
