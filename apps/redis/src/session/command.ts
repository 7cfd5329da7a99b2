import type { Words } from '../commands/arguments.js';
import type { Scope } from '../commands/command.js';
import type { Plan } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { isTryAgain } from '../store/retries.js';
import type { Session } from './session.js';

/**
 * A command that needs the connection to itself. It starts when all earlier commands are answered, and later commands wait until it has
 * returned its plan. If it fails with `TRYAGAIN`, it may be called again.
 */
export type Alone = (turn: Turn) => Promise<Plan>;

export type Action = Plan | Alone;

export type Preparation = (turn: Turn) => Promise<void>;

interface Common {
  /** The number of words, including the command's name. As in Redis, -N means at least N. */
  readonly arity: number;
  /** The command reads or writes keys, so it is refused after a failed SELECT. */
  readonly usesKeys?: boolean;
  /** The command's steps take effect together, as those of a transaction do. */
  readonly isAtomic?: boolean | undefined;
  /** The command may wait this long outside MULTI, or longer if `--max-wait-ms` says so. With 0 it never waits. */
  readonly waitMs?: number;
  /** Returns false if the command is refused after MULTI with these words. */
  readonly mayQueue?: (words: Words, scope: Scope) => boolean;
  /** Returns what must be done before the command is run or queued, if anything. The command then runs alone. */
  readonly prepare?: (words: Words, session: Session) => Preparation | undefined;
}

/** After MULTI, a command is queued, refused, or run at once because it controls the transaction. `run` may throw a CommandError. */
export type Command =
  | (Common & { readonly afterMulti: 'queued'; readonly run: (words: Words, session: Session) => Plan })
  | (Common & {
      readonly afterMulti: 'refused' | 'at-once';
      readonly run: (words: Words, session: Session) => Action;
    });

export function planOfAction(action: Action, turn: Turn): Promise<Plan> {
  return typeof action === 'function' ? action(turn) : Promise.resolve(action);
}

/** Returns the action. If planning it fails with `TRYAGAIN` and the command may wait, that is left to a later turn. @throws CommandError */
export function nowOrLater({ waitMs }: Session, plan: () => Action): Action {
  try {
    return plan();
  } catch (error) {
    if (waitMs === 0 || !isTryAgain(error)) throw error;
    return (turn) => planOfAction(plan(), turn);
  }
}
