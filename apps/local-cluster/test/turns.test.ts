import { describe, expect, it } from '@jest/globals';
import { type ClientTransport, grpcTransport, KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { createStage } from './stage.js';

const stage = createStage();

interface Message {
  readonly endpoint: string;
  readonly operations: number;
}

/** Wraps the real transport, and records the messages that go through it. */
function watched(transport: ClientTransport): { transport: ClientTransport; messages: Message[] } {
  const messages: Message[] = [];
  const connect = (endpoint: string): ReturnType<ClientTransport['connect']> => {
    const connection = transport.connect(endpoint);
    return {
      exchange(operations, sink) {
        messages.push({ endpoint, operations: operations.length });
        return connection.exchange(operations, sink);
      },
      scan: (request, options) => connection.scan(request, options),
      describe: (request, options) => connection.describe(request, options),
      status: (request, options) => connection.status(request, options),
      close: () => connection.close(),
    };
  };
  return { transport: { connect }, messages };
}

describe('operations issued in one turn of the event loop', () => {
  it('travel as one message to one node, and in time each node gets some', async () => {
    const { endpoints } = await stage.cluster();
    const { transport, messages } = watched(grpcTransport());
    const client = new KvClient([...endpoints], { timeoutMs: 20_000, hedging: false }, { transport });
    stage.atEnd(() => client.close());

    const putTurn = (turn: number, count = 40) =>
      Promise.all(range(count).map((index) => client.put(`${turn} ${index}`, 'v')));
    await client.ready();
    await eventually('every node was met', async () => {
      for (const turn of range(32)) await putTurn(turn);
      return new Set(messages.map(({ endpoint }) => endpoint)).size === endpoints.length;
    });

    messages.length = 0;
    const turns = range(30);
    for (const turn of turns) await putTurn(turn);
    expect(messages.map(({ operations }) => operations)).toEqual(turns.map(() => 40));

    messages.length = 0;
    await putTurn(0, 1_200);
    // After a late answer the client sends fewer operations at a time, so a node's share may take several messages.
    for (const node of endpoints) {
      const share = messages.reduce(
        (sum, { endpoint, operations }) => sum + (endpoint === node ? operations : 0),
        0,
      );
      expect(Math.abs(share - 400)).toBeLessThan(80);
    }
  });
});
