import type { Words } from '../commands/arguments.js';
import type { Plan } from '../commands/step.js';
import type { Turn } from '../store/job.js';
import type { Session } from './session.js';

/** Work that needs the connection to itself: it begins when all earlier commands are answered, and later ones wait for its plan. */
export type Alone = (turn: Turn) => Promise<Plan>;

export type Action = Plan | Alone;

interface Common {
  /** The number of its words with its name, as Redis states it: negative means "at least". */
  readonly arity: number;
  /** It reads or writes keys, so it is refused after a refused SELECT. */
  readonly usesKeys?: boolean;
  /** It is only for clients that the cluster accepts, and needs the interpreter to be loaded. */
  readonly usesLua?: boolean;
  /** Its reply tells whether the gateway reaches a node. */
  readonly tellsHealth?: boolean;
}

/** After MULTI a command is queued, or refused, or carried out at once because it steers the transaction. Each may throw a CommandError. */
export type Command =
  | (Common & { readonly afterMulti: 'queued'; readonly run: (words: Words, session: Session) => Plan })
  | (Common & {
      readonly afterMulti: 'refused' | 'at-once';
      readonly run: (words: Words, session: Session) => Action;
    });
