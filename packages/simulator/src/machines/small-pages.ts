import type { NodeTransport } from '@kv/node';
import type { CompareRequest, ScanPartitionRequest } from '@kv/proto/internal';

/** A node in the mode `key-order` serves its pages only in key order, and loses all receipts. */
export type PageMode = 'small' | 'key-order';

interface PageCalls<Context, Page, Differences> {
  readonly scanPartition: (request: ScanPartitionRequest, context: Context) => Promise<Page>;
  readonly compare: (request: CompareRequest, context: Context) => Promise<Differences>;
}

/** Makes the few keys of a run move as millions do: every difference is copied by pages, and each page has two records. */
export function withSmallPages(transport: NodeTransport, mode: PageMode | undefined): NodeTransport {
  if (mode === undefined) return transport;
  const changed = <Context, Page, Differences>(
    calls: PageCalls<Context, Page, Differences>,
  ): typeof calls => ({
    scanPartition: ({ firstHash, ...request }, context) =>
      calls.scanPartition(
        firstHash === undefined
          ? request
          : { ...request, limit: 2, firstHash: mode === 'key-order' ? undefined : firstHash },
        context,
      ),
    compare: ({ keysMax, ...request }, context) =>
      calls.compare(
        mode === 'key-order' || keysMax === undefined ? request : { ...request, keysMax: 0 },
        context,
      ),
  });
  return {
    listen: (endpoint, { replica, ...services }) =>
      transport.listen(endpoint, { ...services, replica: { ...replica, ...changed(replica) } }),
    connect: (address, options) => {
      const connection = transport.connect(address, options);
      return { ...connection, ...changed(connection) };
    },
  };
}
