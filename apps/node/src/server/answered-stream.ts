import { KvError } from '@kv/errors';

import { healthRequestBytesMax } from '../limits.js';
import type { CallContext } from '../transport.js';
import type { NodeMethod } from './guarded-method.js';
import { decoded, encoded, type Method } from './single-call.js';

/**
 * Makes a streaming method that gives each small request one response. A request is read only after the previous response has left, which
 * keeps their order, and bounds the memory for a caller that does not read. The handler must change nothing, since the call may end at any time.
 */
export function answeredStream(
  { requestType, responseType }: Method,
  handler: (request: never, context: CallContext) => Promise<unknown>,
): NodeMethod {
  return {
    requestBytesMax: healthRequestBytesMax,
    isStream: true,
    open: (call, principal) => {
      const context = { principal, signal: neverAborted, metadata: call.metadata };
      return {
        isBusy: false,
        onMessage: (message) => {
          call.pause();
          handler(decoded(requestType, message) as never, context)
            .then((response) => call.send(encoded(responseType, response)))
            .catch((error: unknown) => call.fail(error));
        },
        onSent: () => call.resume(),
        onEnd: () => call.end(),
        drain: () => {
          call.fail(new KvError('closed', 'the node is stopping'));
          return Promise.resolve();
        },
      };
    },
  };
}

const neverAborted = new AbortController().signal;
