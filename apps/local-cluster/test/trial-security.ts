import { join } from 'node:path';

import { createLocalNode, findFreePorts, type LocalNode } from '../src/index.js';
import { range } from './in-flight.js';
import { runKv } from './run-command.js';
import type { Stage } from './stage.js';

/** Certificates, and a user who may do everything, as the kv command makes them. */
export async function trialSecurity(stage: Stage) {
  const directory = await stage.directory();
  const path = (name: string): string => join(directory, name);
  const [, { stdout: token }] = await Promise.all([
    runKv(['certs', 'create', directory]),
    runKv(['users', 'add', path('users.yaml'), 'ops', '--admin', '']),
  ]);
  return {
    directory,
    path,
    token,
    /** These are the TLS options for a client. */
    tls: { caFile: path('ca.crt'), certFile: path('client.crt'), keyFile: path('client.key') },
    nodeTls: { tlsCaFile: path('ca.crt'), tlsCertFile: path('node.crt'), tlsKeyFile: path('node.key') },
  };
}

/** Starts three nodes with mutual TLS and users, from the files of `trialSecurity`. It does not wait until they serve. */
export async function startSecuredNodes(stage: Stage, path: (name: string) => string): Promise<LocalNode[]> {
  const basePort = await findFreePorts(3);
  const places = range(3).map((index) => ({ id: `node${index + 1}`, port: basePort + index }));
  const flags = [
    ...['--peers', places.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join()],
    ...['--tls-cert', path('node.crt'), '--tls-key', path('node.key'), '--tls-ca', path('ca.crt')],
    ...['--tls-client-auth', '--users', path('users.yaml')],
  ];
  const nodes = [];
  for (const place of places) {
    const node = createLocalNode({ ...place, dataDirectory: await stage.directory(), arguments: flags });
    stage.atEnd(() => node.kill());
    node.start();
    nodes.push(node);
  }
  return nodes;
}
