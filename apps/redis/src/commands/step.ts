import type { Version } from '@kv/client';

import type { Reply } from '../resp/reply.js';

export interface Entry {
  readonly value: Uint8Array;
  /** Unix milliseconds; undefined = never. */
  readonly expiresAtMs: number | undefined;
  /** Only an entry that is stored has one. */
  readonly version?: Version;
}

export interface Outcome {
  readonly reply: Reply;
  /** The very entry that was given: nothing changes. Undefined: the key is absent afterwards. */
  readonly entry: Entry | undefined;
}

/** What a command does to one key. */
export interface Step {
  readonly key: Buffer;
  /** A pure function, which is called again if another client has changed the key meanwhile. A script may throw a BusyError. */
  readonly apply: (entry: Entry | undefined, nowMs: number) => Outcome;
  readonly hint: Hint;
}

/** What is known of `apply` beforehand, and spares the store a read. */
export type Hint =
  | { readonly kind: 'reads' | 'changes' | 'deletes' }
  /** It does not look at the entry. */
  | { readonly kind: 'overwrites' }
  /** It writes only if the key is absent. */
  | { readonly kind: 'creates' }
  | { readonly kind: 'adds'; readonly by: bigint };

export const hints = {
  reads: { kind: 'reads' },
  changes: { kind: 'changes' },
  deletes: { kind: 'deletes' },
  overwrites: { kind: 'overwrites' },
  creates: { kind: 'creates' },
} as const;

/** A command whose arguments are checked. A connection runs its steps side by side; on one key, a transaction or a script runs them in a row. */
export interface Plan {
  readonly steps: readonly Step[];
  /** The command's reply, from those of its steps. */
  readonly combine: (replies: readonly Reply[]) => Reply;
  /** Of a transaction on several keys: for each step, its place in the order. Steps with the same one run side by side. */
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

/** Applies steps of one key in a row. */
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

/** Tells keys apart in a Map. */
export function nameOf(key: Buffer): string {
  return key.toString('latin1');
}
