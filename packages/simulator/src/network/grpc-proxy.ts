/**
 * Models a proxy that speaks gRPC, as nginx does, on the client's machine. It answers pings itself, and hands
 * calls to the nodes in turn.
 * The stream of batches is one call, so it stays with its node, whatever becomes of that.
 */
import type {
  CallOptions,
  ClientConnection,
  ClientTransport,
  Exchange,
  ExchangeSink,
  StreamPing,
} from '@kv/client';
import { KvError } from '@kv/errors';
import type { Operation } from '@kv/proto';

import { type ClientTransportPorts, createClientTransport } from './client-transport.js';

export const proxyAddress = 'proxy:50051';

type NextNode = () => ClientConnection;

/** Creates a transport in which every address is a proxy in front of these nodes. */
export function createProxyTransport(
  host: string,
  addresses: readonly string[],
  ports: ClientTransportPorts,
): ClientTransport {
  const direct = createClientTransport(host, { ...ports, hasKeepAlive: false });
  return { connect: () => connectProxy(addresses.map((address) => direct.connect(address))) };
}

function connectProxy(nodes: readonly ClientConnection[]): ClientConnection {
  let turn = 0;
  const nextNode: NextNode = () => nodes[turn++ % nodes.length]!;
  let stream: Stream | undefined;
  const currentStream = (): Stream => (stream?.isOpen === true ? stream : (stream = new Stream(nextNode())));
  const forward = (name: string) => (request: unknown, options: CallOptions) =>
    (nextNode()[name as 'status'] as (...args: unknown[]) => unknown)(request, options);
  const names = Object.keys(nodes[0]!).filter((name) => !/^(on|ping)/.test(name));
  return {
    ...(Object.fromEntries(names.map((name) => [name, forward(name)])) as unknown as ClientConnection),
    exchange: (operations, sink) => currentStream().exchange(operations, sink),
    pingStream: () => pingOf(currentStream(), nextNode, (spare) => (stream = spare)),
    close: () => nodes.forEach((node) => node.close()),
  };
}

function pingOf(pinged: Stream, nextNode: NextNode, adopt: (spare: Stream) => void): StreamPing {
  const answersBefore = pinged.answers;
  const cancelPing = pinged.ping(() => undefined);
  let spare: Stream | undefined;
  let cancelSpare = (): void => undefined;
  return {
    get isAnswered() {
      return pinged.answers > answersBefore || !pinged.isOpen;
    },
    openSpare(onAnswer) {
      cancelSpare();
      spare = new Stream(nextNode());
      cancelSpare = spare.ping(onAnswer);
    },
    askSpare(operations, sink) {
      cancelSpare();
      spare = new Stream(nextNode());
      return spare.exchange(operations, sink);
    },
    changeOver() {
      adopt(spare!);
      pinged.close();
    },
    close() {
      cancelPing();
      cancelSpare();
    },
  };
}

class Stream {
  isOpen = true;
  answers = 0;
  readonly #node: ClientConnection;
  /** Each batch in flight has a function that fails it. */
  readonly #batches = new Set<() => void>();

  constructor(node: ClientConnection) {
    this.#node = node;
  }

  exchange(operations: readonly Operation[], sink: ExchangeSink): Exchange {
    const awaited = new Set(operations.keys());
    const settle = (index: number): void => {
      awaited.delete(index);
      if (awaited.size === 0) this.#batches.delete(fail);
    };
    const exchange = this.#node.exchange(operations, {
      onResult: (index, result) => {
        this.answers += 1;
        settle(index);
        sink.onResult(index, result);
      },
      onResultsEnd: () => sink.onResultsEnd(),
      onFailure: (error) => {
        this.isOpen = false;
        this.#batches.delete(fail);
        sink.onFailure(error);
      },
    });
    const fail = (): void => {
      for (const index of awaited) exchange.cancel(index);
      sink.onFailure(new KvError('unavailable', 'the stream fell silent', { outcome: 'unknown' }));
    };
    this.#batches.add(fail);
    return {
      cancel(index) {
        settle(index);
        exchange.cancel(index);
      },
    };
  }

  /**
   * A check stands in for the empty operation, which the simulator's observers could not name. Returns a
   * function that withdraws it.
   */
  ping(onAnswer: () => void): () => void {
    const controller = new AbortController();
    const answered = (): void => {
      this.answers += 1;
      onAnswer();
    };
    this.#node.check!({}, controller).then(answered, () => (this.isOpen &&= controller.signal.aborted));
    return () => controller.abort();
  }

  close(): void {
    this.isOpen = false;
    for (const fail of [...this.#batches]) fail();
  }
}
