/** The worker process that holds the clients of one system, and loads it. */
import { serveParent } from '../harness/worker-process.js';
import { openConnection } from '../peers/open.js';
import type { Connection, SystemName } from '../peers/system.js';
import { preload, runLoad } from './driver.js';
import type { Load } from './load.js';

interface Request {
  readonly system: SystemName;
  readonly endpoints: readonly string[];
  readonly load: Load;
}

const connections: Connection[] = [];
const functions = {
  preload: async (request: Request) => preload(request.load, (await connectionsFor(request))[0]!),
  measure: async (request: Request) => runLoad(request.load, await connectionsFor(request)),
};
export type LoadFunctions = typeof functions;
serveParent(functions);

async function connectionsFor({ system, endpoints, load }: Request): Promise<Connection[]> {
  while (connections.length < load.clients) connections.push(await openConnection(system, endpoints));
  return connections.slice(0, load.clients);
}
