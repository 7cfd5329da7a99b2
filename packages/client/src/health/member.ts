import type { KvError } from '@kv/errors';

import type { RequestQueue } from '../batching/request-queue.js';
import type { Health } from '../discovery/health.js';
import type { ClientConnection } from '../transport/transport.js';
import type { StallHistory } from './stall-history.js';

/** A node that answered, and may be asked. */
export interface Contact {
  readonly endpoint: string;
  readonly connection: ClientConnection;
  readonly queue: RequestQueue;
}

/**
 * An address at which a node may be reached. The verdicts on the node differ on purpose, because a mistake costs each reader something else:
 *
 *     verdict      holds                                                              decides
 *     isOverdue    while a status check is late and nothing else has arrived          where new operations go, and near gets and puts in flight
 *     isSlow       after repeated stalls, or while its status calls are all slow      whether its nearness counts
 *     sick         if it says so (`health.isSick`), or is silent for a second         whether updates in flight and watches leave it (rule 59)
 *     isSilent     from a health check that timed out until one is answered           how long a search waits for it
 */
export interface Member {
  /** The member's connection and queue. They are created once, because requests stay in flight after a failure. */
  readonly base: Contact;
  /** Set while the node is known to serve the client's cluster. It is a new object after each failure. */
  contact?: Contact | undefined;
  /** The health check in flight, shared by all that wait for it. It never rejects. */
  healthCheck?: Promise<void> | undefined;
  /** The answer to its last health check, unless it failed since. */
  health?: Health | undefined;
  /** Keeps `health.lacksLargeValues` after a failure, for the operations that were routed here before it. */
  lacksLargeValues?: boolean | undefined;
  /** The node's zone, once it has answered. It is kept after a failure. */
  zone?: string | undefined;
  /** The node is in the client's zone. */
  isInZone: boolean;
  isSlow: boolean;
  readonly stalls: StallHistory;
  /** Why its last health check failed. */
  failure?: KvError | undefined;
  isSilent: boolean;
  isOverdue: boolean;
  /** It has answered as a node of the client's cluster at some time. */
  wasOfCluster: boolean;
  /** The id of another cluster that answered here while the client's own was running. */
  strayClusterId?: string | undefined;
  /** No background health check starts before this time. The pause grows with `failures`, the failed checks in a row. */
  retryAtMs: number;
  failures: number;
}
