import { commitKeysMax } from '@kv/client';

import type { Entries } from '../commands/entries.js';
import { jointStep, runPlanOn } from '../commands/joint.js';
import { answer, hints, type JointStep, nameOf, type Plan, planOf, usesOf } from '../commands/step.js';
import { isArray, isRefusal, nullArray, type Reply } from '../resp/reply.js';
import { beyondCommit, TooManyKeys } from '../store/failures.js';
import type { Action, Alone } from './command.js';
import type { Session } from './session.js';
import type { Watched } from './transaction.js';
import { haveChanged, isUnchanged } from './watches.js';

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
  const joint = jointStep(
    hasScript ? uses.map(({ key }) => ({ key, hint: hints.changes })) : uses,
    (entries, nowMs) =>
      watched.every((each) => isUnchanged(each, entries.get(nameOf(each.key))))
        ? runUnlessRefused(entries, plan, nowMs)
        : nullArray,
  );
  const step: JointStep = hasScript ? { ...joint, isScript: true } : joint;
  // A change between this check and the writes goes unnoticed.
  const keyByKey: Alone = async (turn) =>
    (await haveChanged(watched, session, turn)) ? answer(nullArray) : plan;
  if (!session.shared.allowsNonAtomic) return withinCommit(planOf(step), session);
  if (step.uses.length <= commitKeysMax) return planOf({ ...step, keyByKey });
  withinCommit(plan, session);
  return watched.length === 0 ? plan : keyByKey;
}

/** Returns the plan if each of its steps fits into a commit, or need not. @throws CommandError */
export function withinCommit(plan: Plan, { shared }: Session): Plan {
  for (const step of plan.steps) {
    if ('uses' in step && step.uses.length > commitKeysMax && step.mayStoreInParts !== true)
      throw beyondCommit(new TooManyKeys(), shared.ports);
  }
  return plan;
}

/** Redis would have run a command that the gateway refuses, and the other commands count on that. So the refusal fails all of them. */
function runUnlessRefused(entries: Entries, plan: Plan, nowMs: number): Reply {
  const own = entries.fork();
  const reply = runPlanOn(own, plan, nowMs);
  const refused = isArray(reply) ? reply.find(isRefusal) : undefined;
  entries.merge(own, { keepsWrites: refused === undefined });
  return refused ?? reply;
}
