/** Makes nodes lose all receipts, and clients send updates without ids, so that fences meet gaps in the chain of versions. */
import type { ClientTransport } from '@kv/client';
import { KvError } from '@kv/errors';
import type { NodeTransport } from '@kv/node';
import type { Operation } from '@kv/proto';

import { changed, changingConnections } from '../bugs/seams.js';

/** The node must also make no receipts of its own. */
export function withoutReceipts(transport: NodeTransport): NodeTransport {
  const trace = () => Promise.reject(new KvError('unimplemented', 'this node knows no traces'));
  return {
    listen: (endpoint, { replica, ...services }) => {
      const write: typeof replica.write = (request, call) =>
        replica.write({ ...request, receipts: undefined }, call);
      return transport.listen(endpoint, { ...services, replica: { ...replica, write, trace } });
    },
    connect: (address, options) => {
      const connection = transport.connect(address, options);
      return {
        ...connection,
        update: (request, call) => connection.update!({ ...request, receiptId: undefined }, call),
        trace,
      };
    },
  };
}

export const withoutUpdateIds: (transport: ClientTransport) => ClientTransport = changingConnections(
  (sound) => ({
    exchange: (operations, sink) => sound.exchange(operations.map(withoutId), sink),
  }),
);

function withoutId<Sent extends Partial<Operation>>(operation: Sent): Sent {
  const name = (['putIf', 'deleteIf', 'increment', 'touch', 'commit', 'fence'] as const).find(
    (each) => operation[each] !== undefined,
  );
  if (name === undefined) return operation;
  return changed(operation, {
    [name]: { ...operation[name], operationId: undefined },
  } as Partial<Sent>);
}
