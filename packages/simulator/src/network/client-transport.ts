import type { CallOptions, ClientConnection, ClientTransport } from '@kv/client';
import { KvError } from '@kv/errors';
import { callNames, isSessionOperation } from '@kv/proto';

import type { SimulatedProcess } from '../world/simulated-process.js';
import { asBuffer } from './bytes.js';
import { clientFailure } from './client-failure.js';
import { Connection } from './connection.js';
import { ReaderWindow } from './flow-control.js';
import type { Network } from './network.js';
import { hasManyAnswers, type Method } from './rpc.js';
import { pathOf, serviceMethods } from './serve.js';
import { sessionBatches, type Ways } from './session-batches.js';

export interface ClientTransportPorts extends Omit<Ways, 'connection'> {
  readonly network: Network;
  readonly process: SimulatedProcess;
  /** Whether a connection breaks once its node has long been silent. The default is true. */
  readonly hasKeepAlive?: boolean;
}

/** Fits the client's transport port. `host` is a name for the machine that the client runs on. */
export function createClientTransport(host: string, ports: ClientTransportPorts): ClientTransport {
  const { network, process, onRequest, onResponse, hasKeepAlive = true } = ports;
  return {
    connect: (to) => {
      const connection = new Connection({ from: host, to, owner: process }, network);
      if (!hasKeepAlive) connection.silenceMsMax = Infinity;
      const ways = { connection, onRequest, onResponse };
      const calls: Record<string, unknown> = {
        exchange: sessionBatches(ways),
        onDisconnect: (listener: () => void) => (connection.onDisconnect = listener),
        onAnswerPart: (listener: Connection['onAnswerPart']) => (connection.onAnswerPart = listener),
        pingBehindBatches: (onEnd: (isAnswered: boolean) => void) => pingBehindBatches(connection, onEnd),
        close: () => connection.close(),
      };
      for (const [service, key] of [
        ...callNames.filter((name) => !isSessionOperation(name)).map((name) => ['kv', name] as const),
        ['cluster', 'describe'],
        ['cluster', 'status'],
        ['cluster', 'check'],
        ['cluster', 'vitals'],
        ['cluster', 'explain'],
        ['cluster', 'change'],
        ['cluster', 'usage'],
        ['cluster', 'top'],
      ] as const) {
        const method = serviceMethods[service][key]!;
        const call: SimulatedCall = { ...ways, method, path: pathOf(service, key) };
        calls[key] = hasManyAnswers(method) ? streamCall(call) : unaryCall(call);
      }
      return calls as unknown as ClientConnection;
    },
  };
}

/** A check stands in for the empty operation, which the simulator's observers could not name. */
function pingBehindBatches(connection: Connection, onEnd: (isAnswered: boolean) => void): void {
  connection.call({
    method: pathOf('cluster', 'check'),
    request: new Uint8Array(),
    metadata: new Map(),
    followsBatches: true,
    onReply: () => onEnd(true),
    onEnd: () => undefined,
    onFailure: () => onEnd(false),
  });
}

interface SimulatedCall extends Ways {
  readonly method: Method;
  readonly path: string;
}

function metadataOf({ timeoutMs }: CallOptions): ReadonlyMap<string, string> {
  return new Map(timeoutMs === undefined ? [] : [['kv-timeout-ms', String(Math.ceil(timeoutMs))]]);
}

function unaryCall({ connection, method, path, onRequest, onResponse }: SimulatedCall) {
  return (request: unknown, options: CallOptions): Promise<unknown> =>
    new Promise((resolve, reject) => {
      onRequest?.(path, request);
      const { signal } = options;
      const giveUp = (): void => {
        call.cancel();
        reject(new KvError('timeout', 'the call was given up'));
      };
      const done = (): void => signal.removeEventListener('abort', giveUp);
      const call = connection.call({
        method: path,
        request: method.requestType.encode(request).finish(),
        metadata: metadataOf(options),
        onReply: (response) => {
          done();
          const message = method.responseType.decode(asBuffer(response));
          onResponse?.(path, message, request);
          resolve(message);
        },
        onEnd: () => undefined,
        onFailure: (failure) => {
          done();
          reject(clientFailure(failure));
        },
      });
      if (signal.aborted) giveUp();
      else signal.addEventListener('abort', giveUp, { once: true });
    });
}

function streamCall({ connection, method, path, onRequest }: SimulatedCall) {
  return async function* stream(request: unknown, options: CallOptions): AsyncGenerator<unknown, void> {
    onRequest?.(path, request);
    const messages: Uint8Array[] = [];
    let end: 'open' | 'ended' | KvError = 'open';
    let wake: () => void = () => undefined;
    const call = connection.call({
      method: path,
      request: method.requestType.encode(request).finish(),
      metadata: metadataOf(options),
      onReply: (response) => {
        messages.push(response);
        wake();
      },
      onEnd: () => {
        end = 'ended';
        wake();
      },
      onFailure: (failure) => {
        end = clientFailure(failure);
        wake();
      },
    });
    const window = new ReaderWindow(path, (message) => call.tell(message));
    const giveUp = (): void => {
      call.cancel();
      end = new KvError('timeout', 'the call was given up');
      wake();
    };
    if (options.signal.aborted) giveUp();
    else options.signal.addEventListener('abort', giveUp, { once: true });
    try {
      for (;;) {
        while (messages.length > 0) {
          const message = messages.shift()!;
          window.read(message.length);
          yield method.responseType.decode(asBuffer(message));
        }
        const state = end as 'open' | 'ended' | KvError;
        if (state === 'ended') return;
        if (state !== 'open') throw state;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    } finally {
      call.cancel();
      options.signal.removeEventListener('abort', giveUp);
    }
  };
}
