/** Serves the gRPC methods that take a single request. */
import {
  encodeDirectly,
  kvErrorFromMessage,
  type Operation,
  type RequestOf,
  type ResponseOf,
  type SessionOperationName,
  SessionRequest,
  SessionResponse,
} from '@kv/proto';

import { publicRequestBytesMax } from '../limits.js';
import { callerTimeoutMs } from '../messages/call-options.js';
import { refused } from '../messages/invalid-request.js';
import type { CallContext, KvService } from '../transport.js';
import type { NodeMethod } from './guarded-method.js';

type Encoder = Parameters<typeof encodeDirectly>[0];

/** The parts of a generated method definition that are needed here. */
export interface Method {
  readonly requestType: { decode(bytes: Uint8Array): unknown };
  readonly responseType: object;
}

/** All calls share this reason, because making an error with a stack trace is a large part of a small call. */
const callIsOver = new DOMException('This operation was aborted', 'AbortError');

/** Runs one operation in a session of its own. */
export function runOperation<Name extends SessionOperationName>(
  kv: Pick<KvService, 'session'>,
  name: Name,
  request: RequestOf<Name>,
  context: CallContext,
): Promise<ResponseOf<Name>> {
  return new Promise((resolve, reject) => {
    const session = kv.session({
      principal: context.principal,
      emit: (message) => {
        const result = SessionResponse.decode(message).results[0]!;
        if (result.error === undefined) resolve(result[name]!);
        else reject(kvErrorFromMessage(result.error));
      },
    });
    context.signal.addEventListener('abort', () => {
      session.close();
      reject(context.signal.reason as Error);
    });
    const operation: Operation = { id: 1, timeoutMs: callerTimeoutMs(context) ?? 0, [name]: request };
    session.receive(encodeDirectly(SessionRequest, { operations: [operation], cancelled: [] }));
  });
}

/** Makes a method whose handler takes one message, and returns one response or a stream of them. */
export function method(
  { requestType, responseType }: Method,
  handler: (request: never, context: CallContext) => Promise<unknown> | AsyncIterable<unknown>,
  encode: (response: never) => Buffer = (response) => encoded(responseType, response),
): NodeMethod {
  return {
    requestBytesMax: publicRequestBytesMax,
    open: (call, principal) => {
      const gone = new AbortController();
      let request: Buffer | undefined;
      let wake = (): void => undefined;
      const send = (message: unknown): void => call.send(encode(message as never));
      const answer = async (bytes: Buffer): Promise<void> => {
        const context = { principal, signal: gone.signal, metadata: call.metadata };
        const answers = handler(decoded(requestType, bytes) as never, context);
        if (answers instanceof Promise) send(await answers);
        else
          for await (const message of answers) {
            send(message);
            while (call.unsentBytes > 0 && !gone.signal.aborted)
              await new Promise<void>((resolve) => (wake = resolve));
          }
        call.end();
      };
      return {
        onMessage: (message) => {
          if (request !== undefined) throw refused('the call has more than one request');
          request = message;
        },
        // The handler runs only after the half-close, when no second request can follow.
        onEnd: () => {
          if (request === undefined) throw refused('the call has no request');
          answer(request).catch((error: unknown) => call.fail(error));
        },
        onSent: () => wake(),
        onClosed: () => {
          gone.abort(callIsOver);
          wake();
        },
      };
    },
  };
}

export function encoded(type: Method['responseType'], message: unknown): Buffer {
  return encodeDirectly(type as Encoder, message);
}

/** @throws KvError `invalid-argument`, not applied */
export function decoded<Request>(type: { decode(bytes: Buffer): Request }, bytes: Buffer): Request {
  try {
    return type.decode(bytes);
  } catch (error) {
    throw refused(`the request cannot be decoded: ${(error as Error).message}`);
  }
}
