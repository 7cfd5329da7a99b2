import { readFile } from 'node:fs/promises';

import { expect, it } from '@jest/globals';

import { createLocalNode } from '../src/node-process.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { kvEnvironment, runKv } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();

// A node never calls the address that `kv node add` names before the new node has called it.
it.each([
  ['TLS alone', [], true],
  ['mutual TLS', ['--tls-client-auth'], false],
  ['users', ['--users', 'USERS'], false],
  ['users in transition', ['--users', 'USERS', '--transition'], false],
])('kv node add prints --open-access only for an open cluster: %s', async (_, flags, isOpen) => {
  const { path, tls, token } = await trialSecurity(stage);
  const node = createLocalNode({
    id: 'node1',
    port: await findFreePorts(1),
    dataDirectory: await stage.directory(),
    arguments: [
      ...['--tls-cert', path('node.crt'), '--tls-key', path('node.key'), '--tls-ca', path('ca.crt')],
      ...flags.map((flag) => (flag === 'USERS' ? path('users.yaml') : flag)),
    ],
  });
  stage.atEnd(() => node.kill());
  node.start();
  const env = kvEnvironment([node.address], { tls, token });
  await eventually('the node serves', async () => (await runKv(['put', 'a', '1'], { env })).exitCode === 0);

  const { stderr } = await runKv(['node', 'add', 'node2@192.0.2.2:50051'], { env });

  expect(stderr).toContain('kv-node --id node2 --host 192.0.2.2');
  expect(stderr.includes('--open-access')).toBe(isOpen);
  await node.stop();
  if (flags.some((flag) => flag === '--users'))
    expect(await readFile(node.logPath, 'utf8')).not.toContain('a call was refused');
});
