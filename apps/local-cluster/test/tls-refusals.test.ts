import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { describe, expect, it } from '@jest/globals';
import type { NodeOptions } from '@kv/node';

import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { startInProcess } from './node-in-process.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
const [ours, theirs] = await Promise.all([trialSecurity(stage), trialSecurity(stage)]);
const secret = { clusterSecretFile: ours.path('cluster.secret') };
const wrongSecret = { clusterSecretFile: theirs.path('cluster.secret') };
const users = { usersFile: ours.path('users.yaml') };
const mutual = { ...ours.nodeTls, tlsClientAuth: true };
const textOf = (path: string): string => readFileSync(path, 'utf8');
const both = ours.path('both.crt');
writeFileSync(both, textOf(ours.tls.caFile) + textOf(theirs.tls.caFile));

type Options = Partial<NodeOptions>;

async function serving(options: Options) {
  const node = await startInProcess(stage, options);
  await node.serving();
  return node;
}

describe.each<[string, Options, Options]>([
  ['the cluster secret is wrong', secret, wrongSecret],
  ['it needs the cluster secret', secret, {}],
  ['has no cluster secret', { ...ours.nodeTls, ...users }, { ...theirs.nodeTls, tlsCaFile: both, ...secret }],
  ['its certificate is not trusted here', ours.nodeTls, theirs.nodeTls],
  ["the caller's certificate is not trusted", mutual, { ...theirs.nodeTls, tlsCaFile: both }],
])('a node is told that %s', (cause, members, own) => {
  it('when it joins', async () => {
    const { address } = await serving(members);
    await expect(startInProcess(stage, { id: 'b', join: address, ...own })).rejects.toMatchObject({
      message: expect.stringMatching(new RegExp(`do not accept each other.*${cause}`)),
    });
  });

  it('when a peer that was down starts', async () => {
    const port = await findFreePorts(2);
    const peers = ['a', 'b'].map((id, index) => ({ id, address: `127.0.0.1:${port + index}` }));
    const peer = { id: 'a', peers, dataDirectory: await stage.directory(), ...members };
    await (await startInProcess(stage, peer)).stop();
    const node = await startInProcess(stage, { id: 'b', peers, ...own });
    await eventually('it has asked', () => node.log().includes('does not answer yet'));
    await startInProcess(stage, peer);
    await eventually('it logs the cause', () => node.log().includes(cause));
  });
});

it('a newcomer whose certificate does not name its address is told so, and does not enter the cluster', async () => {
  const first = await serving(ours.nodeTls);
  const port = await findFreePorts(1);
  const newcomer = { id: 'b', join: first.address, port, advertise: `127.0.0.2:${port}`, ...ours.nodeTls };
  await expect(startInProcess(stage, newcomer)).rejects.toThrow('would refuse its certificate');
  expect(first.members()).toHaveLength(1);
});

describe('the cluster secret', () => {
  /** Speaks plain HTTP/2, is no node, and notes the calls that it gets. */
  async function startListener() {
    const calls: IncomingHttpHeaders[] = [];
    const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
      calls.push(headers);
      stream.on('error', () => undefined).respond({ ':status': 404 }, { endStream: true });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stage.atEnd(() => server.close());
    const callsOf = (method: string) => calls.filter((call) => call[':path']!.endsWith(method));
    return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, callsOf };
  }
  const adding = (address: string) => ({ add: { id: 'b', address } });

  it('is not sent to an address that a caller adds, and neither is the token of kv doctor or a client', async () => {
    const [node, { address, callsOf }] = await Promise.all([
      serving({ ...secret, ...users }),
      startListener(),
    ]);
    const client = stage.client([node.address], { token: ours.token });
    await client.changeMembers(adding(address));
    writeFileSync(ours.path('token'), ours.token);
    await runKv(['--endpoints', node.address, '--token-file', ours.path('token'), 'doctor']);
    await stage.client([node.address], { token: ours.token, routing: true }).putMany([
      ['a', '1'],
      ['b', '2'],
    ]);
    expect(callsOf('Describe')).not.toEqual([]);
    expect(JSON.stringify(callsOf(''))).not.toContain('kv-cluster-secret');
    expect(JSON.stringify(callsOf(''))).not.toContain('authorization');
  });

  it('is not needed to notice a secured node of another cluster there', async () => {
    const [node, foreign] = await Promise.all([serving(secret), serving({ ...secret, ...users })]);
    await expect(stage.client([node.address]).changeMembers(adding(foreign.address))).rejects.toThrow(
      'the node there is running already',
    );
  });

  it('does not travel in plain text to a peer without TLS that does not demand it', async () => {
    const { address, callsOf } = await startListener();
    const peers = [
      { id: 'a', address: `127.0.0.1:${await findFreePorts(1)}` },
      { id: 'b', address },
    ];
    await startInProcess(stage, { id: 'a', peers, ...ours.nodeTls, ...secret, transition: true });
    await eventually('it probes the peer', () => callsOf('Link').length > 3);
    expect(JSON.stringify(callsOf(''))).not.toContain('kv-cluster-secret');
  });
});
