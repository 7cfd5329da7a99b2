import { connectionsWithin } from '@kv/streams';

import { cutConnectionsMin, httpConnectionsMax, reservedFilesMax, reservedFilesMin } from '../limits.js';
import { defaults, type NodeOptions } from '../options.js';

/** The most connections of clients on each port. */
export interface ConnectionBudget {
  readonly grpc: number;
  readonly http: number;
}

/** Fits the clients into the limit of open files, so that descriptors remain for the log and the other members. */
export function connectionBudgetOf(
  { connectionsMax = defaults.connectionsMax, httpPort }: Pick<NodeOptions, 'connectionsMax' | 'httpPort'>,
  openFilesMax = Infinity,
): ConnectionBudget {
  const sockets = openFilesMax - Math.min(Math.max(openFilesMax / 4, reservedFilesMin), reservedFilesMax);
  const http = httpPort === undefined ? 0 : cut(httpConnectionsMax, Math.floor(sockets / 8));
  return { grpc: cut(connectionsMax, connectionsWithin(sockets - http)), http };
}

function cut(wanted: number, room: number): number {
  return Math.min(wanted, Math.max(room, cutConnectionsMin));
}
