/** Real nodes, started from the commands and variables in deploy/. No container engine and no systemd takes part. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { inFlight, range } from '../in-flight.js';
import { runKv } from '../run-command.js';
import { createStage } from '../stage.js';
import { compose, container, instructions, kubernetes, systemd } from './deployments.js';
import { createLoopbackSite } from './loopback-site.js';

const stage = createStage();

it.each([
  ['compose.yaml', compose],
  ['kubernetes.yaml', kubernetes],
  ['the systemd unit', systemd],
])('%s makes a cluster of three that gets ready, stores a key and stops cleanly', async (_, read) => {
  const { nodes, endpoints } = read();
  const site = await createLoopbackSite(
    stage,
    nodes.map(({ host }) => host),
  );
  const running = await Promise.all(nodes.map((node) => site.start(node)));
  expect(running).toHaveLength(3);
  for (const node of running) await node.ready();

  const reachable = endpoints.map((endpoint) => site.addressOf(endpoint));
  const client = stage.client(reachable);
  await client.put('greeting', 'hello', { consistency: 'all' });
  expect(await client.get('greeting')).toBe('hello');
  // A client sends operations to the addresses that the cluster tells it, so the application has to reach these.
  const { members } = await client.describe();
  expect(members.map(({ address }) => address).sort()).toEqual(reachable.sort());
  await client.close();

  for (const node of running) {
    const stopped = { exitCode: 0, stdout: expect.stringContaining('"msg":"stopped"') };
    expect(await node.stop()).toMatchObject(stopped);
    expect((await readdir(node.volume, { recursive: true })).join()).toContain('node.json');
  }
});

it('a pod that lost its volume is not ready until it is rebuilt, and all pods get ready after a restart', async () => {
  const { nodes, endpoints } = kubernetes();
  const site = await createLoopbackSite(
    stage,
    nodes.map(({ host }) => host),
  );
  const reachable = endpoints.map((endpoint) => site.addressOf(endpoint));
  const pods = await Promise.all(nodes.map((node) => site.start(node)));
  for (const pod of pods) await pod.ready();
  const client = stage.client(reachable);
  // So much data that the rebuild outlasts several probes.
  const keys = range(300).map((index) => `key${index}`);
  await client.putMany(keys.map((key) => [key, 'v'.repeat(100_000)] as const));
  await Promise.all(pods.map((pod) => pod.stop()));

  const [first, second] = await Promise.all(
    [0, 1].map((index) => site.start(nodes[index]!, pods[index]!.volume)),
  );
  const wiped = await site.start(nodes[2]!);
  await wiped.ready();
  expect((await client.status(reachable[2]!)).damagedPartitions).toEqual([]);
  await first!.ready();
  await second!.stop();
  expect(await inFlight(10, keys, (key) => client.has(key))).not.toContain(false);
  // A pod that is down makes no other pod unready, or the service would lose all its endpoints.
  expect([await first!.isReady(), await wiped.isReady()]).toEqual([true, true]);
});

describe('the image', () => {
  const image = container();
  const { command: healthCheck } = image.probe as { command: readonly string[] };

  it('does not run as root', () => {
    expect(instructions('USER').at(-1)).toMatch(/^[1-9]\d*:[1-9]\d*$/);
  });

  it('is unhealthy while its node waits for the other founders, and when the node is gone', async () => {
    const [first] = compose().nodes;
    const node = await (await createLoopbackSite(stage, [first!.host])).start(first!);
    expect(await node.exec(healthCheck)).toMatchObject({ exitCode: 1, stdout: '/readyz answered 503\n' });
    await node.stop();
    expect(await node.exec(healthCheck)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/^no answer/),
    });
  });

  it('runs a node by itself, which is healthy with mutual TLS too', async () => {
    const certs = join(await stage.directory(), 'certs');
    await runKv(['certs', 'create', certs]);
    const flags = [
      '--tls-cert',
      `${certs}/node.crt`,
      '--tls-key',
      `${certs}/node.key`,
      '--tls-ca',
      `${certs}/ca.crt`,
    ];
    const site = await createLoopbackSite(stage, [image.host]);
    const node = await site.start({ ...image, command: [...image.command, ...flags, '--tls-client-auth'] });
    await node.ready();
    const { exitCode, stdout } = await node.stop();
    expect(exitCode).toBe(0);
    expect(stdout).toContain('https://');
    // A check runs every ten seconds, and must not fill the log.
    expect(stdout).not.toContain('"level":40');
  });
});
