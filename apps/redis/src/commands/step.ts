import type { Version } from '@kv/client';

import type { Reply } from '../resp/reply.js';

export interface Entry {
  readonly value: Uint8Array;
  /** The expiry in Unix milliseconds, or `undefined` if the entry never expires. */
  readonly expiresAtMs: number | undefined;
  /** Only an entry that was read from the cluster has a version. */
  readonly version?: Version;
}

export interface Outcome {
  readonly reply: Reply;
  /**
   * The key's entry after the step, or `undefined` if the key is absent. A step that changes nothing returns the same object that it got.
   */
  readonly entry: Entry | undefined;
}

/** What a command does to one key. */
export interface Step {
  readonly key: Buffer;
  /** Must be pure, because it is called again if another client has changed the key meanwhile. A script may throw a BusyError. */
  readonly apply: (entry: Entry | undefined, nowMs: number) => Outcome;
  readonly hint: Hint;
}

/** Says in advance what `apply` will do, which can save the store a read. */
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

/**
 * A command whose arguments have been validated. A connection runs its steps concurrently. A transaction or a script on one key runs them
 * in sequence.
 */
export interface Plan {
  readonly steps: readonly Step[];
  /** Builds the command's reply from the replies of its steps. */
  readonly combine: (replies: readonly Reply[]) => Reply;
  /** Gives each step's place in the order, in a transaction on several keys. Steps with the same position run concurrently. */
  readonly positions?: readonly number[];
}

export function planOf(step: Step): Plan {
  return { steps: [step], combine: first };
}

/** The plan of a command that needs no key. */
export function answer(reply: Reply): Plan {
  return { steps: [], combine: () => reply };
}

function first(replies: readonly Reply[]): Reply {
  return replies[0] ?? null;
}

/** Applies steps to one key in sequence. */
export function applyAll(
  steps: readonly Step[],
  before: Entry | undefined,
  nowMs: number,
): Outcome & { readonly reply: readonly Reply[] } {
  let entry = before;
  const reply = steps.map((step) => {
    const outcome = step.apply(entry, nowMs);
    entry = outcome.entry;
    return outcome.reply;
  });
  return { reply, entry };
}

export function isOneKey(keys: readonly Buffer[]): boolean {
  return keys.every((key) => key.equals(keys[0]!));
}

/** Converts a key to a string, for use as the key of a Map. */
export function nameOf(key: Buffer): string {
  return key.toString('latin1');
}
