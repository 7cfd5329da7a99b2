import { describe, expect, it } from '@jest/globals';
import { createFaultyFileSystem, createMemoryFileSystem, createRecordingLogger } from '@kv/testing';
import { Status } from 'nice-grpc';

import { createNode } from '../src/index.js';
import { channelTo, clientsOf, failureOf, startGrpcNode } from './grpc-node.js';
import { tickingPorts } from './ticking-ports.js';

describe('a node that listens', () => {
  it('refuses a port in use in one sentence that names it, and lets go of its data', async () => {
    const { node } = await startGrpcNode();
    const logger = createRecordingLogger();
    const ports = tickingPorts(logger);
    const options = { dataDirectory: 'data', partitions: 16 };
    await expect(createNode({ ...options, port: node.port }, ports)).rejects.toMatchObject({
      reason: 'address',
      message: expect.stringMatching(
        new RegExp(`^cannot listen on 127.0.0.1:${node.port}: the port is in use [^\\n]*$`),
      ),
    });
    await expect(
      createNode({ ...options, port: 0, host: '203.0.113.7', openAccess: true }, ports),
    ).rejects.toMatchObject({
      reason: 'address',
      message: expect.stringContaining('no address of this machine'),
    });
    const free = await createNode({ ...options, port: 0 }, ports);
    await Promise.all([node.stop(), free.stop()]);
  });

  it('listens on IPv6', async () => {
    const { node } = await startGrpcNode({ host: '::1' });
    expect(node.address).toBe(`[::1]:${node.port}`);
    const channel = channelTo(node);
    await clientsOf(channel).kv.put({ key: Buffer.from('k'), value: Buffer.from('v') });
    channel.close();
    await node.stop();
  });

  it('finishes what runs before it stops, and keeps all that it acknowledged', async () => {
    const fileSystem = createMemoryFileSystem();
    const ports = { ...tickingPorts(), fileSystem };
    const options = { dataDirectory: 'data', partitions: 16, port: 0 };
    const node = await createNode(options, ports);
    const channel = channelTo(node);
    const { kv } = clientsOf(channel);
    const keys = Array.from({ length: 200 }, (_, index) => Buffer.from(`k${index}`));
    const puts = keys.map((key) => kv.put({ key, value: key }).then(() => key));
    await puts[0];
    const stopped = node.stop({ drainMs: 5_000 });
    const acknowledged = (await Promise.allSettled(puts)).flatMap((put) =>
      put.status === 'fulfilled' ? [put.value] : [],
    );
    await stopped;
    channel.close();
    expect(acknowledged).toHaveLength(keys.length);

    const again = await createNode(options, ports);
    await again.serving();
    for (const key of acknowledged) {
      const found = await again.coordinator.get({ key, consistency: 'quorum' });
      expect(found).toMatchObject({ found: true });
    }
    await again.stop();
  });

  it('ends running requests when it must stop at once', async () => {
    let hold: (resume: () => void) => void = () => undefined;
    const held = new Promise<() => void>((resolve) => (hold = resolve));
    const after = (_: number, resume: () => void) => {
      hold(resume);
      return () => undefined;
    };
    const fileSystem = createFaultyFileSystem(createMemoryFileSystem(), [], { timers: { after } });
    const ports = { ...tickingPorts(), fileSystem };
    // The request time-out is longer than this test may take, so only the stop can end the put.
    const node = await createNode(
      { dataDirectory: 'data', partitions: 16, port: 0, requestTimeoutMs: 600_000 },
      ports,
    );
    await node.serving();
    const channel = channelTo(node);
    const { kv } = clientsOf(channel);
    const request = { key: Buffer.from('k'), value: Buffer.from('v') };
    await kv.put(request);

    fileSystem.inject({ on: 'write', path: /store/, effect: { delayMs: 1 } });
    const running = failureOf((options) => kv.put(request, options));
    const resumeDisk = await held;
    const stopped = node.stop({ drainMs: 0 });
    // The put fails while its write still hangs, and its caller is not told that nothing was applied.
    const { status, error } = await running;
    expect([Status.UNAVAILABLE, Status.CANCELLED]).toContain(status);
    expect(error.outcome).not.toBe('not-applied');

    resumeDisk();
    await stopped;
    channel.close();
  });
});
