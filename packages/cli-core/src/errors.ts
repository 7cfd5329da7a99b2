import { withoutSecrets } from '@kv/client';
import { messageOf } from '@kv/doctor';
import { isKvError, type KvError } from '@kv/errors';

/** The reader of the output went away, as `head` does when it has seen enough. This does not count as a failure. */
export class BrokenPipeError extends Error {
  override readonly name = 'BrokenPipeError';
}

/** Formats an error as one line for a person. */
export function sentenceOf(error: unknown): string {
  if (!isKvError(error)) return messageOf(error);
  const facts = factsOf(error);
  return `${error.code}: ${withoutSecrets(error.message)}${facts.length > 0 ? ` (${facts.join(', ')})` : ''}`;
}

function factsOf({ outcome, required, received }: KvError): string[] {
  const facts = [];
  if (required !== undefined) facts.push(`${received ?? 0} of ${required} replicas answered`);
  if (outcome === 'unknown') facts.push('it may have taken effect');
  if (outcome === 'not-applied') facts.push('nothing was changed');
  return facts;
}
