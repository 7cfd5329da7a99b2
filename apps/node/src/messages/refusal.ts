import { isErrorCode } from '@kv/errors';
import type { Refusal } from '@kv/replication';

/** A code that this version does not know still is a definite refusal. */
export function refusal(code: string | undefined): Refusal {
  return { kind: 'refused', code: code !== undefined && isErrorCode(code) ? code : 'internal' };
}
