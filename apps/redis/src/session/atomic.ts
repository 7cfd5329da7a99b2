import { commitKeysMax } from '@kv/client';

import { jointStep, runPlanOn } from '../commands/joint.js';
import { answer, hints, nameOf, type Plan, planOf, usesOf } from '../commands/step.js';
import { nullArray } from '../resp/reply.js';
import { beyondCommit } from '../store/failures.js';
import type { Action, Alone } from './command.js';
import type { Session } from './session.js';
import { haveChanged, isUnchanged, type Watched } from './watches.js';

/**
 * Joins the steps of an MSET or a transaction into one, which runs only if no watched key has changed. With `--allow-non-atomic` they run
 * key by key where a commit is not possible.
 *
 * @throws CommandError
 */
export function atomically(plan: Plan, watched: readonly Watched[], session: Session): Action {
  const uses = [...watched.map(({ key }) => ({ key, hint: hints.reads })), ...plan.steps.flatMap(usesOf)];
  if (uses.length === 0) return plan;
  // A script may read a key that the rest of the transaction only overwrites.
  const hasScript = plan.steps.some((step) => 'isScript' in step);
  const step = jointStep(
    hasScript ? uses.map(({ key }) => ({ key, hint: hints.changes })) : uses,
    (entries, nowMs) =>
      watched.every((each) => isUnchanged(each, entries.get(nameOf(each.key))))
        ? runPlanOn(entries, plan, nowMs)
        : nullArray,
  );
  // A change between this check and the writes goes unnoticed.
  const keyByKey: Alone = async (turn) =>
    (await haveChanged(watched, session, turn)) ? answer(nullArray) : plan;
  if (!session.shared.allowsNonAtomic) return withinCommit(planOf(step));
  if (step.uses.length <= commitKeysMax) return planOf({ ...step, keyByKey });
  withinCommit(plan);
  return watched.length === 0 ? plan : keyByKey;
}

/** Returns the plan if each of its steps fits into a commit. @throws CommandError */
export function withinCommit(plan: Plan): Plan {
  for (const step of plan.steps) {
    if ('uses' in step && step.uses.length > commitKeysMax)
      throw beyondCommit(`it has ${step.uses.length} keys, and ${commitKeysMax} are allowed`);
  }
  return plan;
}
