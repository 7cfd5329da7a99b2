/** A turn is a job's way through the limits, from its choice until its end is stored. */
import type { Candidate, HeldSlot } from './lease.js';

/** A job that is `gone` has left its key. One that is `lost` may belong to another worker. The others are still in their place. */
export type Outcome = 'gone' | 'lost' | 'stays' | 'handed-back' | 'passed-over';

export interface Turn {
  readonly job: Candidate;
  readonly slot: HeldSlot | undefined;
  /** Whether the job must end before the next job of its lane starts. */
  readonly isOrdered: boolean;
  /** Waits until the claimed job may start. Returns `false` if it must go back instead. */
  mayStart(): boolean | Promise<boolean>;
  /** Lets the next job of the group be claimed, once the handler has ended. */
  freeSlot(): void;
  leave(outcome: Outcome): void;
}
