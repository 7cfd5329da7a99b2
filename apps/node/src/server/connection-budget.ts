import { connectionsWithin } from '@kv/streams';

import { cutConnectionsMin, httpConnectionsMax, reservedFilesMax, reservedFilesMin } from '../limits.js';
import { defaults, type NodeOptions } from '../options.js';
import type { NodePorts } from '../ports.js';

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

/** Common limits of open files cut the default a little, so only a deep cut is a warning. */
export function logIfConnectionsAreCut(options: NodeOptions, { openFilesMax, logger }: NodePorts): void {
  const wanted = options.connectionsMax ?? defaults.connectionsMax;
  const connectionsMax = connectionBudgetOf(options, openFilesMax).grpc;
  if (connectionsMax === wanted) return;
  logger[connectionsMax < wanted / 4 ? 'warn' : 'info'](
    { openFilesMax, connectionsMax },
    '--max-connections is cut to fit the limit of open files: raise that limit (ulimit -n) to serve more clients',
  );
}

function cut(wanted: number, room: number): number {
  return Math.min(wanted, Math.max(room, cutConnectionsMin));
}
