import { describe, expect, it } from '@jest/globals';

import { type ClientConnection, KvClient } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';
import { ringOf } from './routed-client.js';

async function warningsOf(
  zone: string | undefined,
  zones: readonly string[],
  { forMs = 0 } = {},
): Promise<string[]> {
  const cluster = createFakeCluster();
  const ring = ringOf(3);
  const members = ring.members.map((member, index) => ({ ...member, zone: zones[index] ?? '' }));
  cluster.describeResponse = { ...ring, members };
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const client = new KvClient(['a:1', 'b:1'], { zone }, { ...cluster.ports, warn });
  for (let round = 0; round < 5; round += 1) {
    await cluster.settle(client.put('key', 'value'));
    await cluster.settle(new Promise<void>((resolve) => void cluster.timers.after(forMs / 4, resolve)));
  }
  return warnings;
}

describe('the option `zone`', () => {
  it('causes one warning if no node has it, and fails nothing', async () => {
    expect(await warningsOf('EU', ['us', 'eu', 'eu'])).toEqual([
      "zone: no node is in 'EU', so the client chooses nodes by their latency; their zones are eu, us",
    ]);
  });

  it('causes no warning while the nodes of a new cluster are announcing their zones', async () => {
    expect(await warningsOf('eu', ['us'], { forMs: 5_000 })).toEqual([]);
  });

  it('causes a warning after ten seconds if the nodes have no zones', async () => {
    expect(await warningsOf('eu', [], { forMs: 16_000 })).toEqual([
      expect.stringContaining('none was started with --zone'),
    ]);
  });

  it.each(['eu', '', undefined])('causes no warning if it is %j', async (zone) => {
    expect(await warningsOf(zone, ['us', 'eu', 'eu'])).toEqual([]);
  });

  it('must be a string', () => {
    expect(() => new KvClient('a:1', { zone: 1 as never })).toThrow('zone: a string is needed');
  });
});

describe('a first contact across a long link with TLS', () => {
  /** Connecting to these endpoints takes three round trips of about 250 ms, and a call takes another. */
  function farClient(endpoints: readonly string[], far: readonly string[], { roundTripMs = 250 } = {}) {
    const cluster = createFakeCluster();
    cluster.describeResponse = ringOf(3);
    const { transport, timers } = cluster.ports;
    const sleep = (ms: number) => new Promise<void>((resolve) => void timers!.after(ms, resolve));
    const connect = (endpoint: string): ClientConnection => {
      const near = transport!.connect(endpoint);
      const status: ClientConnection['status'] = async (...call) => ({
        ...(await near.status(...call)),
        id: endpoint,
        memoryBytesMax: 1,
        roundTrips: { list: far.map((id) => ({ id, roundTripMs })) },
      });
      if (!far.includes(endpoint)) return { ...near, status };
      const connection = { ...near, receivedBytes: 0 };
      const connected = sleep(810).then(() => (connection.receivedBytes = 1));
      connection.status = (...call) => connected.then(() => sleep(270)).then(() => status(...call));
      return connection;
    };
    return { cluster, client: new KvClient(endpoints, {}, { ...cluster.ports, transport: { connect } }) };
  }

  it('passes the first health check, although that takes over a second', async () => {
    const { cluster, client } = farClient(['a:1'], ['a:1']);
    await expect(cluster.settle(client.get('key', { timeoutMs: 1_200 }))).resolves.toBeUndefined();
  });

  it('does not make `health` report the far nodes as silent', async () => {
    const { cluster, client } = farClient(['a:1', 'b:1', 'c:1'], ['b:1', 'c:1']);
    expect(await cluster.settle(client.health())).toMatchObject({ canRead: true, canWrite: true });
  });

  it('still lets `health` report equally slow nodes of a local network', async () => {
    const { cluster, client } = farClient(['a:1', 'b:1', 'c:1'], ['b:1', 'c:1'], { roundTripMs: 1 });
    expect((await cluster.settle(client.health())).reason).toContain('b:1 does not answer');
  });
});
