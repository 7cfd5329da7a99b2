import { KvError } from '@kv/errors';

import { clientBytesMax, requestOverheadBytes } from '../limits.js';
import type { Principal } from '../security/principal.js';

/**
 * Bounds the memory of clients' requests, which they hold until they are answered. A request beyond the bounds is refused at once, and the
 * caller learns when to come again. Messages between nodes are exempt: a node that refused them would hold up the other nodes' clients.
 */
export interface LoadShedder {
  /**
   * Admits a request of this size. The caller must `give` the bytes back once the request is answered.
   *
   * @throws KvError `overloaded`, not applied, with `retryAfterMs`
   */
  take(bytes: number, client?: Principal['client']): void;
  give(bytes: number, client?: Principal['client']): void;
  /** Returns the number and the size of the requests in flight. */
  load(): { readonly requests: number; readonly bytes: number };
}

export interface LoadShedderOptions {
  /** The limit on the total size of the requests in flight. */
  readonly bytesMax: number;
  /**
   * The most requests in flight of one client, however many streams it opens. This leaves room for others. By default there
   * is no limit.
   */
  readonly clientRequestsMax?: number;
  /** How long refused clients are told to wait. */
  readonly retryAfterMs: number;
}

export function createLoadShedder({
  bytesMax,
  clientRequestsMax = Infinity,
  retryAfterMs,
}: LoadShedderOptions): LoadShedder {
  let taken = 0;
  let requests = 0;
  const refuse = (why: string): never => {
    throw new KvError('overloaded', why, { outcome: 'not-applied', retryAfterMs });
  };
  return {
    take: (bytes, client) => {
      if (taken > 0 && taken + bytes > bytesMax)
        refuse('too many bytes of requests are in flight on this node');
      if (client !== undefined) {
        if (client.requestsUnderWay >= clientRequestsMax)
          refuse('too many requests of this client are in flight');
        // The number of requests has its own limit, so their overhead is not counted twice.
        if (
          client.bytesUnderWay + bytes >
          clientBytesMax + (client.requestsUnderWay + 1) * requestOverheadBytes
        )
          refuse('too many bytes of requests of this client are in flight');
        client.requestsUnderWay += 1;
        client.bytesUnderWay += bytes;
      }
      taken += bytes;
      requests += 1;
    },
    give: (bytes, client) => {
      if (client !== undefined) {
        client.requestsUnderWay -= 1;
        client.bytesUnderWay -= bytes;
      }
      taken -= bytes;
      requests -= 1;
    },
    load: () => ({ requests, bytes: taken }),
  };
}
