/** Makes a node treat touches as 0.15 does: it refuses them in a batch, and drops their ids wherever it meets them. */
import { type CallContext, type KvService, type NodeTransport, runOperation } from '@kv/node';
import { type Operation, SessionRequest, type TouchRequest } from '@kv/proto';
import { UpdateKind } from '@kv/proto/internal';

import { changed } from '../bugs/seams.js';
import { asBuffer } from '../network/bytes.js';

export function withOlderTouches(transport: NodeTransport): NodeTransport {
  return {
    ...transport,
    listen: (endpoint, { kv, replica, ...services }) => {
      const update: typeof replica.update = (request, call) =>
        replica.update(
          request.kind === UpdateKind.TOUCH ? { ...request, receiptId: undefined } : request,
          call,
        );
      return transport.listen(endpoint, {
        ...services,
        kv: olderService(kv),
        replica: { ...replica, update },
      });
    },
  };
}

function olderService(kv: KvService): KvService & { readonly touch: unknown } {
  return {
    ...kv,
    touch: (request: TouchRequest, context: CallContext) =>
      runOperation(kv, 'touch', { ...request, operationId: undefined }, context),
    session: (ports) => {
      const session = kv.session(ports);
      return changed(session, { receive: (message) => session.receive(withoutNewFields(message)) });
    },
  };
}

function withoutNewFields(message: Uint8Array): Uint8Array {
  const { operations, cancelled } = SessionRequest.decode(asBuffer(message));
  const known = operations.map(({ fence, ...operation }): Operation => ({
    ...operation,
    touch: undefined,
    fence: fence && { ...fence, touchId: undefined },
  }));
  return SessionRequest.encode({ operations: known, cancelled }).finish();
}
