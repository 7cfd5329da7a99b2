/** Builds joint steps, and runs steps on entries in memory. */
import { replyTo } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';
import type { Entry } from '../values/value.js';
import { Entries } from './entries.js';
import { hints, type JointStep, keyNameOf, type Outcome, type Plan, type Step, type Use } from './step.js';

/** @param all the uses of keys in the order in which `run` makes them */
export function jointStep(all: readonly Use[], run: JointStep['run']): JointStep {
  const byName = new Map<string, Use>();
  for (const use of all) {
    const { key, hint } = use;
    const name = keyNameOf(use);
    const earlier = byName.get(name)?.hint ?? hint;
    // Nothing that follows an overwrite depends on the stored entry.
    const isKept = earlier === hints.overwrites || (earlier === hints.reads && hint === hints.reads);
    byName.set(name, { key, hint: isKept ? earlier : hints.changes, name });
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
    const name = keyNameOf(step);
    const isBlind = step.hint === hints.overwrites;
    const before = isBlind ? undefined : entries.get(name);
    const { reply, entry } = step.apply(before, nowMs);
    if (isBlind || entry !== before) entries.set(name, entry);
    return reply;
  } catch (error) {
    return replyTo(error);
  }
}

/** Applies a step that has one key. Returns `undefined` if its script uses another. */
export function outcomeOf(step: Step, entry: Entry | undefined, nowMs: number): Outcome | undefined {
  if ('run' in step) {
    const name = keyNameOf(step.uses[0]!);
    const entries = new Entries(new Map([[name, entry]]));
    const reply = runStepOn(entries, step, nowMs);
    return entries.usedNames.every((used) => used === name) ? { reply, entry: entries.get(name) } : undefined;
  }
  try {
    return step.apply(entry, nowMs);
  } catch (error) {
    return { reply: replyTo(error), entry };
  }
}
