import type { Timers } from '@kv/arguments';

/** A queue takes all that is not deterministic from these ports, so that it can run on virtual time. */
export interface Ports {
  readonly clock: { monotonicMs(): number; nowMs(): number };
  readonly timers: Timers;
  readonly random: { uint32(): number };
}
