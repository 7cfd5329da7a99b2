import type { Words } from '../commands/arguments.js';
import type { Plan } from '../commands/step.js';
import type { Turn } from '../store/job.js';
import type { Session } from './session.js';

/**
 * A command that needs the connection to itself. It starts when all earlier commands are answered, and later commands wait until it has
 * returned its plan.
 */
export type Alone = (turn: Turn) => Promise<Plan>;

export type Action = Plan | Alone;

interface Common {
  /** The number of words, including the command's name. As in Redis, -N means at least N. */
  readonly arity: number;
  /** The command reads or writes keys, so it is refused after a failed SELECT. */
  readonly usesKeys?: boolean;
  /** The command needs the Lua interpreter to be loaded, and is only for clients that the cluster accepts. */
  readonly usesLua?: boolean;
  /** The command's reply shows whether the gateway can reach a node. */
  readonly tellsHealth?: boolean;
}

/** After MULTI, a command is queued, refused, or run at once because it controls the transaction. `run` may throw a CommandError. */
export type Command =
  | (Common & { readonly afterMulti: 'queued'; readonly run: (words: Words, session: Session) => Plan })
  | (Common & {
      readonly afterMulti: 'refused' | 'at-once';
      readonly run: (words: Words, session: Session) => Action;
    });
