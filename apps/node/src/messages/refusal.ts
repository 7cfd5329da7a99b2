import { isErrorCode } from '@kv/errors';
import type { Refusal } from '@kv/replication';

/** A code that this release does not know is still a definite refusal. */
export function refusal(code: string | undefined): Refusal {
  return { kind: 'refused', code: code !== undefined && isErrorCode(code) ? code : 'internal' };
}
