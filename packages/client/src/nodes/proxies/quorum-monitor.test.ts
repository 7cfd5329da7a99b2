import { describe, expect, it } from '@jest/globals';
import { ConsistencyLevel, type Operation, OperationResult } from '@kv/proto';
import { createManualClock, createManualTimers } from '@kv/testing';

import type { ClientConnection, ExchangeSink } from '../../transport/transport.js';
import { QuorumMonitor } from './quorum-monitor.js';

/** A node is the list of the keys for which it reaches a quorum. */
type Node = readonly string[] | 'frozen';

/** The client's stream is at the first node, and spares go to the following ones in turn. */
function setUp(nodes: Node[], { isOn = true } = {}) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const proxy = { own: 0, spares: 0, changes: 0, openPings: 0, onSpare: (): unknown => undefined };
  const asked: Operation[] = [];
  const send = (node: Node, operations: readonly Operation[], sink: ExchangeSink) => {
    asked.push(...operations);
    const answer = (): void => {
      for (const [index, { get, ticket }] of operations.entries()) {
        const error = node.includes(String((get ?? ticket)!.key)) ? undefined : { required: 2 };
        sink.onResult(index, OperationResult.fromPartial({ error }));
      }
      sink.onResultsEnd();
    };
    if (node !== 'frozen') queueMicrotask(answer);
    return { cancel: () => undefined };
  };
  const ping = {
    askSpare(operations: readonly Operation[], sink: ExchangeSink) {
      proxy.spares += 1;
      proxy.onSpare();
      return send(nodes[proxy.spares % nodes.length]!, operations, sink);
    },
    changeOver() {
      proxy.own = proxy.spares % nodes.length;
      proxy.changes += 1;
    },
    close: () => (proxy.openPings -= 1),
  };
  const connection = {
    exchange: (operations: readonly Operation[], sink: ExchangeSink) =>
      send(nodes[proxy.own]!, operations, sink),
    pingStream() {
      proxy.openPings += 1;
      return ping;
    },
  } as unknown as ClientConnection;
  const monitor = new QuorumMonitor(connection, { isOn, waitMs: 1_000 }, { clock, timers });
  const fail = (key: string, isWrite = false): void =>
    monitor.suspect({ probeKey: Buffer.from(key), isWrite }, clock.monotonicMs());
  const serve = (key: string, consistency = ConsistencyLevel.QUORUM): void =>
    monitor.served({ key: Buffer.from(key), isWrite: false, consistency });
  /** Lets time pass, and acts every 100 ms. */
  const pass = async (ms: number, act = (): void => undefined): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 100) {
      act();
      await new Promise(setImmediate);
      timers.advance(100);
    }
  };
  return { monitor, proxy, asked, fail, serve, pass };
}

describe('a client behind a proxy', () => {
  it('skips a frozen and a cut-off node, and switches to one with a quorum', async () => {
    const { proxy, fail, pass } = setUp([[], 'frozen', [], ['a']]);
    fail('a');
    await pass(1_100);
    expect(proxy).toMatchObject({ own: 3, changes: 1, openPings: 0 });
  });

  it('probes the key of a read without its value, and that of a write with a ticket', async () => {
    const { asked, fail, pass } = setUp([['a', 'b', '\0']]);
    for (const key of ['a', 'b', '']) {
      fail(key, key === 'b');
      await pass(500);
    }
    const read = { consistency: ConsistencyLevel.QUORUM, omitValue: true };
    expect(asked).toMatchObject([
      { get: { ...read, key: Buffer.from('a') } },
      { ticket: { key: Buffer.from('b') } },
      { get: { ...read, key: Buffer.of(0) } },
    ]);
  });

  it.each<[string, Node]>([
    ['has a quorum, as when only the level `all` fails', ['a']],
    ['is silent, because pings handle that case', 'frozen'],
  ])('opens no spare stream if its node %s', async (_, node) => {
    const { proxy, fail, pass } = setUp([node, ['a']]);
    await pass(3_000, () => fail('a'));
    expect(proxy.spares).toBe(0);
  });

  it('keeps its node, and searches less and less often, while no node has a quorum', async () => {
    const { proxy, fail, pass } = setUp([[], [], []]);
    await pass(60_000, () => fail('a'));
    expect(proxy).toMatchObject({ spares: 30, changes: 0, openPings: 0 });
  });

  it('keeps its node if the quorum returns for all nodes during a search', async () => {
    const nodes: Node[] = [[], []];
    const { proxy, fail, pass } = setUp(nodes);
    proxy.onSpare = () => nodes.fill(['a']);
    fail('a');
    await pass(100);
    expect(proxy.changes).toBe(0);
  });

  it('switches only once if each side of a network partition serves different keys', async () => {
    const { proxy, fail, serve, pass } = setUp([['a'], ['b']]);
    await pass(60_000, () => {
      const missing = proxy.own === 0 ? 'b' : 'a';
      serve(missing, ConsistencyLevel.ONE);
      fail(missing);
    });
    expect(proxy.changes).toBe(1);
  });

  it('leaves a node that still serves a key only for one that serves that key too', async () => {
    const { proxy, fail, serve, pass } = setUp([['lock'], ['b'], ['lock', 'b']]);
    serve('lock');
    fail('b');
    await pass(100);
    expect(proxy).toMatchObject({ own: 2, changes: 1 });
  });

  it('ends its search when it is closed', async () => {
    const { monitor, proxy, fail, pass } = setUp([[], 'frozen', ['a']]);
    fail('a');
    await pass(100);
    monitor.close();
    await pass(100);
    expect(proxy).toMatchObject({ spares: 1, changes: 0, openPings: 0 });
  });
});

it("a client sends no probe to a member's own address", async () => {
  const { asked, fail, pass } = setUp([[], ['a']], { isOn: false });
  await pass(1_000, () => fail('a'));
  expect(asked).toEqual([]);
});
