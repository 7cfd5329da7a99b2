/** Recognises calls between members that fail because of a secret or a certificate, which waiting does not mend. */
import { hasCode } from '@kv/errors';
import { isDistrusted } from '@kv/streams';

import type { Logger } from '../ports.js';
import type { Call } from '../transport.js';

/** Describes the refusal in words, or returns undefined if the call failed for another reason. */
export function refusalIn(error: unknown): string | undefined {
  for (let each = error; Error.isError(each); each = each.cause) {
    if (hasCode(each, 'unauthenticated') || hasCode(each, 'permission-denied'))
      return `it answers "${each.message}"`;
    if (isDistrusted(each)) return `its certificate is not trusted here: ${each.message}`;
  }
  return undefined;
}

/** Logs each new cause once. The probe tells only the first failure of a peer, which is often that it has not started yet. */
export function loggingRefusals<Request, Response>(
  call: Call<Request, Response>,
  { address, logger }: { readonly address: string; readonly logger: Logger },
): Call<Request, Response> {
  let told: string | undefined;
  return async (request, options) => {
    try {
      const response = await call(request, options);
      told = undefined;
      return response;
    } catch (error) {
      const reason = refusalIn(error) ?? told;
      if (reason !== told) logger.error({ address, reason }, 'this node and a peer do not accept each other');
      told = reason;
      throw error;
    }
  };
}
