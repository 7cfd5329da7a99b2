import { KvError } from '@kv/errors';

import { clientBytesMax, requestOverheadBytes } from '../limits.js';
import type { LoopDelay } from '../ports.js';
import type { Principal } from '../security/principal.js';

/**
 * Load shedding: decides whether this node takes on another request of a client. A request holds memory until it is answered, so
 * one that cannot be carried out in time is refused before any work is done: refusing costs a hundredth of the work, and the caller learns
 * when to come again. Messages between nodes are not asked for: a node that refused them would hold up the other nodes' clients.
 */
export interface LoadShedder {
  /**
   * Takes on a request of so many bytes; they are to be given back once it is answered.
   * @throws KvError `overloaded`, not applied, with `retryAfterMs`
   */
  take(bytes: number, client?: Principal['client']): void;
  give(bytes: number, client?: Principal['client']): void;
  /** What is taken on now. */
  load(): { readonly requests: number; readonly bytes: number };
}

export interface LoadShedderOptions {
  /** Of requests that are not answered yet. */
  readonly bytesMax: number;
  /** Of one client, so that it leaves room for others however many streams it opens. Default: no limit. */
  readonly clientRequestsMax?: number;
  /** A turn of the event loop that takes longer than this makes the node refuse. */
  readonly delayMsMax: number;
  /** What those who are refused are told to wait. */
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
  /** Asking costs more than all the rest: while all is well, only every so many requests do. */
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
      // An idle node takes anything: what waits elsewhere in the process is none of its clients' doing.
      if (taken > 0) {
        if (taken + bytes > bytesMax) refuse('too many bytes of requests are under way on this node');
        if (loopDelay !== undefined && looksBehind(loopDelay)) refuse('this node is behind with its work');
      }
      if (client !== undefined) {
        if (client.requestsUnderWay >= clientRequestsMax)
          refuse('too many requests of this client are under way');
        // The number of requests has its own limit, so their overhead is not counted twice.
        if (
          client.bytesUnderWay + bytes >
          clientBytesMax + (client.requestsUnderWay + 1) * requestOverheadBytes
        )
          refuse('too many bytes of requests of this client are under way');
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

/** Fewer than come in a turn of a node that has much to do. */
const requestsPerLook = 16;
