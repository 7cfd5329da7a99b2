import { join } from 'node:path';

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
