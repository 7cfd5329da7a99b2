import { setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import { grpcTransport, KvClient } from '@kv/client';

import { type Relayed, silence, startRelay } from '../../../packages/streams/test/relay.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { startInProcess } from './node-in-process.js';
import { createStage } from './stage.js';

const stage = createStage();

async function relayTo(port: number) {
  const relay = await startRelay(port);
  stage.atEnd(() => relay.close());
  const kinds = new Map<Relayed, string>();
  relay.onChunk = (connection, chunk) => {
    if (!kinds.has(connection))
      kinds.set(connection, chunk.includes('KVF') ? 'frame sockets' : 'gRPC connections');
  };
  const all = (kind: string) => relay.connections.filter((connection) => kinds.get(connection) === kind);
  return { address: `127.0.0.1:${relay.port}`, all };
}

describe.each(['frame sockets', 'gRPC connections'])('after a firewall has forgotten the %s', (kind) => {
  it.each(['a client', 'the links to a member'])(
    'of %s, each increment and touch succeeds once',
    async (who) => {
      const port = await findFreePorts(3);
      const links = await Promise.all(range(3).map((index) => relayTo(port + index)));
      const peers = links.map(({ address }, index) => ({ id: `n${index}`, address }));
      const nodes = await Promise.all(
        peers.map(({ id, address }, index) =>
          startInProcess(stage, { id, peers, port: port + index, advertise: address }),
        ),
      );
      const front = await relayTo(port);
      const client = stage.client([front.address]);
      const keys = range(16).map(String);
      const incrementAll = () => Promise.all(keys.map((key) => client.increment(key)));
      for (let round = 0; round < 40; round += 1) await incrementAll();
      // A stream that was busy checks its connections once more. After this rest only status calls and probes do.
      await sleep(1_200);

      const forgotten = (who === 'a client' ? front : links[1]!).all(kind);
      expect(forgotten).not.toEqual([]);
      forgotten.forEach(silence);

      expect(await incrementAll()).toEqual(keys.map(() => 41));
      expect(await client.touch('0', { ttlMs: 60_000 })).toBe(true);
      await eventually('the callers have closed the silent connections', () =>
        forgotten.every(({ requests }) => !requests.from.readable),
      );
      await client.close();
      await Promise.all(nodes.map((node) => node.stop({ drainMs: 0 })));
    },
  );
});

it('a node fails its status check if the frame socket is silent, although it answers by gRPC', async () => {
  const port = await findFreePorts(1);
  await startInProcess(stage, { id: 'a', port });
  const { address, all } = await relayTo(port);
  const connection = grpcTransport().connect(address);
  const client = new KvClient(address, { routing: false }, { transport: { connect: () => connection } });
  stage.atEnd(() => client.close());
  while ((all('frame sockets')[0]?.answers.from.bytesRead ?? 0) < 100) await client.put('key', 'value');
  const status = () => connection.status({}, { signal: new AbortController().signal });
  all('frame sockets').forEach(silence);
  await expect(status()).rejects.toThrow('fell silent');
  await expect(status()).resolves.toMatchObject({ serving: true });
});
