import { KvError } from '@kv/errors';

import { clientBytesMax, requestOverheadBytes } from '../limits.js';
import type { LoopDelay } from '../ports.js';
import type { Principal } from '../security/principal.js';

/**
 * Load shedding: decides whether this node takes on another request of a client. A request holds memory until it is answered, so
 * one that cannot be carried out in time is refused before any work is done: refusing costs a hundredth of the work, and the caller learns
 * when to come again. Messages between nodes are exempt: a node that refused them would hold up the other nodes' clients.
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
  /** The node refuses requests while its event loop is delayed by more than this. */
  readonly delayMsMax: number;
  /** How long refused clients are told to wait. */
  readonly retryAfterMs: number;
}

export function createLoadShedder(
  { bytesMax, clientRequestsMax = Infinity, delayMsMax, retryAfterMs }: LoadShedderOptions,
  { loopDelay }: { readonly loopDelay?: LoopDelay | undefined },
): LoadShedder {
  let taken = 0;
  let requests = 0;
  let untilAsked = 0;
  let isBehind = false;
  /** Reading the delay costs more than all the rest. So while all is well, only one in `requestsPerLook` requests reads it. */
  const looksBehind = (delay: LoopDelay): boolean => {
    if (isBehind || untilAsked === 0) {
      isBehind = delay.currentMs() > delayMsMax;
      untilAsked = requestsPerLook;
    }
    untilAsked -= 1;
    return isBehind;
  };
  const refuse = (why: string): never => {
    throw new KvError('overloaded', why, { outcome: 'not-applied', retryAfterMs });
  };
  return {
    take: (bytes, client) => {
      // An idle node takes any request, because its clients are not the cause of other work in the process.
      if (taken > 0) {
        if (taken + bytes > bytesMax) refuse('too many bytes of requests are in flight on this node');
        if (loopDelay !== undefined && looksBehind(loopDelay)) refuse('this node is behind with its work');
      }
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

/** This is fewer requests than a busy node gets in one turn of the event loop. */
const requestsPerLook = 16;
