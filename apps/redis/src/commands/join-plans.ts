import type { Reply } from '../resp/reply.js';
import { hints, type Plan } from './step.js';

/** Joins the commands of a transaction into one plan, whose reply is the array of their replies. */
export function joinPlans(plans: readonly Plan[]): Plan {
  const combine = (replies: readonly Reply[]): Reply => {
    let end = 0;
    return plans.map((plan) => plan.combine(replies.slice(end, (end += plan.steps.length))));
  };
  return { steps: plans.flatMap((plan) => plan.steps), combine, positions: positionsOf(plans) };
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
