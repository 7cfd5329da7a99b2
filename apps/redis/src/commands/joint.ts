/** Builds joint steps, and runs steps on entries in memory. */
import { replyTo } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Entry } from '../values/value.js';
import {
  type Entries,
  hints,
  type JointStep,
  nameOf,
  type Outcome,
  type Plan,
  type Step,
  type Use,
} from './step.js';

/** Thrown by a script that uses keys which it has not declared. The store then runs it again with their entries. */
export class MissingKeys extends Error {
  constructor(readonly keys: readonly Buffer[]) {
    super('the step needs more keys');
  }
}

/** @param all the uses of keys in the order in which `run` makes them */
export function jointStep(all: readonly Use[], run: JointStep['run']): JointStep {
  const byName = new Map<string, Use>();
  for (const { key, hint } of all) {
    const name = nameOf(key);
    const earlier = byName.get(name)?.hint ?? hint;
    // Nothing that follows an overwrite depends on the stored entry.
    const isKept = earlier === hints.overwrites || (earlier === hints.reads && hint === hints.reads);
    byName.set(name, { key, hint: isKept ? earlier : hints.changes });
  }
  const uses = [...byName.values()];
  const hint = [hints.reads, hints.overwrites].find((each) => uses.every((use) => use.hint === each));
  return { uses, hint: hint ?? hints.changes, run };
}

export function runPlanOn(entries: Entries, { steps, combine }: Plan, nowMs: number): Reply {
  return combine(steps.map((step) => runStepOn(entries, step, nowMs)));
}

export function runStepOn(entries: Entries, step: Step, nowMs: number): Reply {
  try {
    if ('run' in step) return step.run(entries, nowMs);
    const name = nameOf(step.key);
    const { reply, entry } = step.apply(entries.get(name), nowMs);
    entries.set(name, entry);
    return reply;
  } catch (error) {
    return replyTo(error);
  }
}

/** Applies a step that has one key. */
export function outcomeOf(step: Step, entry: Entry | undefined, nowMs: number): Outcome {
  if ('run' in step) {
    const name = nameOf(step.uses[0]!.key);
    const entries: Entries = new Map([[name, entry]]);
    return { reply: runStepOn(entries, step, nowMs), entry: entries.get(name) };
  }
  try {
    return step.apply(entry, nowMs);
  } catch (error) {
    return { reply: replyTo(error), entry };
  }
}
