import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import type { Stage } from './stage.js';
import { startAgain } from './start-again.js';
import { trialSecurity } from './trial-security.js';

type Security = Awaited<ReturnType<typeof trialSecurity>>;

export interface SecuredCluster {
  readonly nodes: readonly LocalNode[];
  readonly endpoints: readonly string[];
  /** All nodes have these flags in common. */
  readonly flags: readonly string[];
  /** A client with these options may do everything. */
  readonly credentials: Pick<Security, 'tls' | 'token'>;
  /** Returns a page of the node's HTTP port. */
  pageOf(node: LocalNode, path: string): Promise<string>;
}

/** Starts three nodes with mutual TLS and users, and waits until they serve. */
export async function startSecuredCluster(
  stage: Stage,
  {
    security,
    createNode = createLocalNode,
    extraFlags = [],
  }: { security?: Security; createNode?: typeof createLocalNode; extraFlags?: readonly string[] } = {},
): Promise<SecuredCluster> {
  const { path, tls, token } = security ?? (await trialSecurity(stage));
  const basePort = await findFreePorts(6);
  const places = range(3).map((index) => ({ id: `node${index + 1}`, port: basePort + index }));
  const httpPortOf = ({ port }: { port: number }): number => port + places.length;
  const flags = [
    `--peers=${places.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join()}`,
    ...['--tls-cert', path('node.crt'), '--tls-key', path('node.key'), '--tls-ca', path('ca.crt')],
    ...['--tls-client-auth', '--users', path('users.yaml')],
    ...extraFlags,
  ];
  const [ca, cert, key] = await Promise.all(
    [tls.caFile, tls.certFile, tls.keyFile].map((file) => readFile(file)),
  );
  const pageOf = async (node: LocalNode, page: string): Promise<string> => {
    const options = { ca, cert, key, agent: false, headers: { authorization: `Bearer ${token.trim()}` } };
    const request = get(`https://127.0.0.1:${httpPortOf(node)}${page}`, options);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return text(response);
  };

  const nodes = [];
  for (const place of places) {
    const node = createNode({
      ...place,
      dataDirectory: await stage.directory(),
      arguments: [...flags, `--http-port=${httpPortOf(place)}`],
    });
    stage.atEnd(() => node.kill());
    // The health check of a local node speaks no TLS.
    node.waitUntilServing = () =>
      eventually(`${node.id} serves`, async () => {
        if (node.pid === undefined)
          throw new Error(`${node.id} has ended:\n${await readFile(node.logPath, 'utf8')}`);
        return (await pageOf(node, '/readyz').catch(() => '')).startsWith('ready');
      });
    nodes.push(node);
  }
  await startAgain(nodes);
  return {
    nodes,
    endpoints: nodes.map(({ address }) => address),
    flags,
    credentials: { tls, token },
    pageOf,
  };
}
