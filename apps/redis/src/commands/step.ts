import type { Reply } from '../resp/reply.js';
import type { Entry } from '../values/value.js';
import type { Entries } from './entries.js';
import type { Message } from './topics.js';
import type { Turn } from './turn.js';

/**
 * A command whose arguments have been validated. A connection runs its steps concurrently. A transaction or a script runs them in
 * sequence, as one joint step.
 */
export interface Plan {
  readonly steps: readonly Step[];
  /** Builds the command's reply from the replies of its steps. */
  readonly combine: (replies: readonly Reply[]) => Reply;
  /** Gives each step's place in the order, in a transaction that runs key by key. Steps with the same position run concurrently. */
  readonly positions?: readonly number[];
  /** Returns the messages that the command has published, given its reply. A transaction collects those of its commands. */
  readonly messagesOf?: (reply: Reply) => readonly Message[];
  /** The command may publish messages, so the later writes of its connection wait for its reply. */
  readonly publishes?: boolean;
  /** Returns the work that follows the steps, given their reply. */
  readonly epilogueOf?: (reply: Reply) => Epilogue | undefined;
}

/**
 * The work of pub/sub, which has no keys to order it by. It begins when the steps of its command and of all earlier commands of the
 * connection have ended. So a message never overtakes the write that it announces.
 */
export interface Epilogue {
  /** The memory that the work holds. */
  readonly bytes: number;
  /** Resolves with the command's final reply. It may reject with a CommandError or a KvError. */
  readonly run: (turn: RenewableTurn) => Promise<Reply>;
}

export interface RenewableTurn extends Turn {
  /** Restarts the command's timeout, unless the connection has closed. */
  renew(): void;
}

/**
 * A step takes effect atomically. Its function must be pure, because it is called again if another client has changed a key meanwhile. A
 * CommandError that it throws becomes its reply.
 */
export type Step = KeyStep | JointStep;

export interface Use {
  /** The stored key, with the prefix of its database. */
  readonly key: Buffer;
  readonly hint: Hint;
  /** `keyNameOf` keeps its result here. */
  name?: string;
}

/** What a command does to one key. */
export interface KeyStep extends Use {
  readonly apply: (entry: Entry | undefined, nowMs: number) => Outcome;
  /** The step neither reads the value nor stores it again, so the key's metadata is enough. */
  readonly ignoresValue?: boolean;
}

export interface Outcome {
  readonly reply: Reply;
  /**
   * The key's entry after the step, or `undefined` if the key is absent. A step that changes nothing returns the same object that it got.
   */
  readonly entry: Entry | undefined;
}

/** What a command, a transaction or a script does to any number of keys together. */
export interface JointStep {
  /** Has each key once. */
  readonly uses: readonly Use[];
  readonly hint: Hint;
  /** Reads and changes `entries`. If it throws a CommandError, it must have changed nothing. */
  readonly run: (entries: Entries, nowMs: number) => Reply;
  /** A script may also use keys that it has not declared. */
  readonly isScript?: true;
  /** With `--allow-non-atomic`, the writes of a script may take several commits. */
  readonly mayStoreInParts?: boolean;
  /** Returns a plan that does the same without a commit. Only MSET and transactions have one, and only with `--allow-non-atomic`. */
  readonly keyByKey?: ((turn: Turn) => Promise<Plan>) | undefined;
}

/** Says in advance what a step will do, which can save the store a read. */
export type Hint =
  | { readonly kind: 'reads' | 'changes' | 'deletes' }
  /** The step does not depend on the current entry. */
  | { readonly kind: 'overwrites' }
  /** The step writes only if the key is absent. */
  | { readonly kind: 'creates' }
  | { readonly kind: 'adds'; readonly by: bigint };

export const hints = {
  reads: { kind: 'reads' },
  changes: { kind: 'changes' },
  deletes: { kind: 'deletes' },
  overwrites: { kind: 'overwrites' },
  creates: { kind: 'creates' },
} as const;

export function planOf(step: Step): Plan {
  return { steps: [step], combine: first };
}

/** The plan of a command that needs no key. */
export function answer(reply: Reply): Plan {
  return { steps: [], combine: () => reply };
}

/** The plan of a command that has no steps, and gets its reply from an epilogue. */
export function answerLater(bytes: number, run: Epilogue['run']): Plan {
  return { ...answer(null), epilogueOf: () => ({ bytes, run }) };
}

function first(replies: readonly Reply[]): Reply {
  return replies[0] ?? null;
}

export function usesOf(step: Step): readonly Use[] {
  return 'uses' in step ? step.uses : [step];
}

/** This runs for every wave, and nested calls of `flatMap` take several times as long. */
export function usesOfAll(plans: readonly Plan[]): Use[] {
  const uses: Use[] = [];
  for (const { steps } of plans) for (const step of steps) for (const use of usesOf(step)) uses.push(use);
  return uses;
}

/** A commit looks each key up in a dozen maps, and a string that is made only once is also hashed only once. */
export function keyNameOf(use: Use): string {
  return (use.name ??= nameOf(use.key));
}

/** Converts a key or a word to a string in which each character stands for one byte. */
export function nameOf(key: Buffer | undefined): string {
  return key!.toString('latin1');
}
