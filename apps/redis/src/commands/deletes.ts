import { keyOf, type Words } from './arguments.js';
import { sum } from './reads.js';
import { hints, type Plan, planOf, type Step } from './step.js';

const counting: Step['apply'] = (entry) => ({ reply: Number(entry !== undefined), entry: undefined });
const getting: Step['apply'] = (entry) => ({ reply: entry?.value ?? null, entry: undefined });

export function del(words: Words): Plan {
  const steps = words.slice(1).map((key) => ({ key: keyOf(key), apply: counting, hint: hints.deletes }));
  return { steps, combine: sum };
}

export function getdel(words: Words): Plan {
  return planOf({ key: keyOf(words[1]), apply: getting, hint: hints.deletes });
}
