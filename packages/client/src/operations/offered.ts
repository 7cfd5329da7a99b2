import { hasCode, KvError } from '@kv/errors';

/**
 * Awaits a call that nodes of release 0.1, or a custom transport, may not offer.
 *
 * @param missing The message of the `unimplemented` error in that case.
 */
export async function offered<Response>(
  call: Promise<Response> | undefined,
  missing: string,
): Promise<Response> {
  try {
    if (call !== undefined) return await call;
  } catch (error) {
    if (!hasCode(error, 'unimplemented')) throw error;
  }
  throw new KvError('unimplemented', missing);
}
