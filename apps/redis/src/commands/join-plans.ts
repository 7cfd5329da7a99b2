import type { Reply } from '../resp/reply.js';
import { applyAll, hints, isOneKey, type Plan, type Step } from './step.js';

/**
 * Joins the commands of a transaction into one plan, whose reply is the array of their replies. Commands on a single key become one step,
 * and so one conditional write. Commands on several keys run like a pipeline.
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

/** This many commands at the end of a transaction always keep their order, because that is where an unlock would be. */
const orderedCommands = 16;

/**
 * Returns the position of each step. Consecutive deletes share one position, as the keys of one DEL do, because caches clear themselves
 * with thousands of deletes in a row.
 */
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
