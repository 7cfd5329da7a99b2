import type { Reply } from '../resp/reply.js';
import { applyAll, hints, nameOf, type Plan, type Step } from './step.js';

/** One plan for several, whose reply is the array of theirs. It has one step for each key, which applies all steps of that key in a row. */
export function joinPlans(plans: readonly Plan[]): Plan {
  const groups = new Map<string, { readonly index: number; readonly steps: Step[] }>();
  const places = plans.map(({ steps }) =>
    steps.map((step) => {
      const name = nameOf(step.key);
      const group = groups.get(name) ?? { index: groups.size, steps: [] };
      groups.set(name, group);
      return { group: group.index, step: group.steps.push(step) - 1 };
    }),
  );
  return {
    steps: [...groups.values()].map(({ steps }) => joinSteps(steps)),
    combine: (replies) =>
      plans.map(({ combine }, index) =>
        combine(places[index]!.map(({ group, step }) => (replies[group] as readonly Reply[])[step] ?? null)),
      ),
  };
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
