/**
 * Before release 0.9, errors had no `reason`, and were told apart by their words. This file alone decides by those words. Older clients still look
 * for them, so nodes must go on beginning their messages with them.
 */
import type { ErrorCode, ErrorReason } from './error-code.js';
import type { KvError } from './kv-error.js';

export const legacyWords = {
  ticketExpired: 'the reserved version has expired',
  ticketVoid: 'the reserved version has expired without taking effect',
  commitTooLarge: 'a commit has at most',
  unknownOperation: 'the operation asks for nothing this node knows',
  invalidChange: 'expected one change',
} as const;

/** The first match counts. Only a node's own error says anything about a ticket. Other words may follow an endpoint or the place of an item. */
const legacyReasons: readonly (readonly [ErrorReason, ErrorCode, RegExp])[] = [
  ['ticket-void', 'timeout', new RegExp(`^${legacyWords.ticketVoid}`)],
  ['ticket-expired', 'timeout', new RegExp(`^${legacyWords.ticketExpired}`)],
  ['commit-too-large', 'invalid-argument', new RegExp(`^(?:\\S+: )?${legacyWords.commitTooLarge} \\d+ `)],
  ['unknown-operation', 'invalid-argument', new RegExp(legacyWords.unknownOperation)],
  ['invalid-change', 'invalid-argument', new RegExp(legacyWords.invalidChange)],
];

/** Returns the reason of an error that may come from an older node, or from an older copy of these packages. */
export function reasonOf(error: Pick<KvError, 'code' | 'message' | 'reason'>): ErrorReason | undefined {
  // Some decoders give an empty text for an absent field.
  if (error.reason) return error.reason;
  return legacyReasons.find(([, code, words]) => code === error.code && words.test(error.message))?.[0];
}
