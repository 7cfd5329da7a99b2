import type { SeededRandom } from '@kv/testing';

import type { PlannedContenders } from '../plan/plan.js';

/** In two of five runs, the callers disagree about the number of permits. */
const permitChoices = [[1], [1], [3], [1, 2], [2, 4]];

export function drawContenders(random: SeededRandom): PlannedContenders {
  const choices = random.pick(permitChoices);
  // The longest queue reaches beyond the waiters that watch the permits.
  const processes = random.pick([3, 3, 5, 12]);
  const drawCallers = (): number[] =>
    Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(choices));
  return {
    permits: Array.from({ length: processes }, drawCallers),
    ttlMs: random.pick([2_000, 2_000, 5_000]),
    // A turn costs hundreds of events, so more permits come with longer turns.
    holdMsMax: random.pick([150, 500]) * Math.max(...choices),
    restMsMax: random.pick([0, 500, 3_000]),
  };
}
