import type { Action } from '@kv/access';
import type { CallHandler, ServedCall, ServedMethod } from '@kv/streams';

import type { Gate } from '../security/gate.js';
import { clusterSecretHeader } from '../security/identify.js';
import { localPrincipal, type Principal } from '../security/principal.js';

/** A method that needs its caller's principal, so it cannot be served without `guarded`. */
export interface NodeMethod extends Omit<ServedMethod, 'open'> {
  readonly open: (call: ServedCall, principal: Principal) => NodeCallHandler;
}

export interface NodeCallHandler extends CallHandler {
  /** Whether operations of the stream are in flight. By default a call is busy once its request is complete. */
  readonly isBusy?: boolean;
}

/** These calls change nothing, and last for as long as their caller does not read. So they can be ended at any time, and have to be. */
const streamedReads: ReadonlySet<Action> = new Set(['watch', 'scan', 'export']);

/** @param gate if undefined, everybody may do everything */
export function guarded(method: NodeMethod, action: Action, gate: Gate | undefined): ServedMethod {
  const open = (call: ServedCall): CallHandler => {
    if (gate === undefined) return method.open(call, localPrincipal);
    const { remote, metadata } = call;
    const proof = {
      remote,
      authorization: metadata.get('authorization'),
      clusterSecret: metadata.get(clusterSecretHeader),
    };
    // The call ends only between operations, because a client takes `unauthenticated` before the first answer as a
    // promise that nothing was applied.
    let hasBegun = false;
    const end = (error: unknown): void => {
      const isBusy = handler.isBusy ?? (hasBegun && !streamedReads.has(action));
      if (!isBusy) call.fail(error);
    };
    const { principal, leave } = gate.enter(proof, action, end);
    const handler = method.open(call, principal);
    const onEnd = handler.onEnd.bind(handler);
    handler.onEnd = () => {
      hasBegun = true;
      onEnd();
    };
    const onClosed = handler.onClosed?.bind(handler);
    handler.onClosed = () => {
      leave();
      onClosed?.();
    };
    return handler;
  };
  return { ...method, isPublic: action === 'health', open };
}
