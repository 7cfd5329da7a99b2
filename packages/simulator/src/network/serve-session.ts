import type { KvService } from '@kv/node';
import {
  kvErrorFromMessage,
  type Operation,
  type OperationResult,
  sessionOperationNames,
  SessionRequest,
  SessionResponse,
} from '@kv/proto';

import type { Cpu } from '../world/simulated-process.js';
import { asBuffer } from './bytes.js';
import { costsMs, resultsCostMs } from './cpu-costs.js';
import { type Answered, failureAnswerOf, type IncomingCall, operationPath } from './rpc.js';

export const sessionPath = 'kv.Session';

const methods = sessionOperationNames.map((name) => [name, operationPath(name)] as const);

/** Returns the operation's request, and the name of the call that would carry it alone. */
export function requestOf(operation: Operation): { readonly method: string; readonly request: unknown } {
  for (const [name, method] of methods) {
    if (operation[name] !== undefined) return { method, request: operation[name] };
  }
  throw new Error('an operation asks for nothing');
}

/** Returns the result's response and the name of its call, or undefined if the operation failed. */
export function responseOf(
  result: OperationResult,
): { readonly method: string; readonly response: unknown } | undefined {
  for (const [name, method] of methods) {
    if (result[name] !== undefined) return { method, response: result[name] };
  }
  return undefined;
}

export interface ServePorts {
  readonly cpu: Cpu | undefined;
  readonly onAnswered: (answered: Answered) => void;
}

/** One batch of a session is one call here, so that faults hit single batches; its results are answers of that call. */
export function serveSession(kv: KvService, call: IncomingCall, { onAnswered, cpu }: ServePorts): void {
  try {
    const request = SessionRequest.decode(asBuffer(call.request));
    cpu?.spend(costsMs.message + request.operations.length * costsMs.decoding);
    const operations = new Map(request.operations.map((operation) => [operation.id, operation]));
    const session = kv.session({
      principal: call.principal,
      emit: (message) => {
        const { results } = SessionResponse.decode(message);
        cpu?.spend(resultsCostMs(results));
        for (const result of results) tell(result);
        call.reply(message, { isLast: unanswered === 0 });
      },
    });
    let unanswered = operations.size;
    const tell = (result: OperationResult): void => {
      unanswered -= 1;
      const asked = requestOf(operations.get(result.id)!);
      const error = result.error === undefined ? undefined : kvErrorFromMessage(result.error);
      onAnswered({ ...asked, response: responseOf(result)?.response, error });
    };
    call.signal.addEventListener('abort', () => session.close(), { once: true });
    call.onFurther((message) => session.receive(message));
    session.receive(call.request);
  } catch (error) {
    onAnswered({ method: call.method, request: undefined, response: undefined, error });
    call.fail(failureAnswerOf(error));
  }
}
