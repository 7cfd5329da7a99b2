/** A `KvClient` that calls this node's services within the process. The same permissions and limits apply as over gRPC. */
import { nextTurn } from '@kv/arguments';
import { type CallOptions, type ClientConnection, type ExchangeSink, KvClient } from '@kv/client';
import { KvError, toKvError } from '@kv/errors';
import { kvErrorToMessage, type Operation, RangeResponse, SessionRequest, SessionResponse } from '@kv/proto';

import { timeoutMetadataKey } from '../messages/call-options.js';
import type { NodePorts } from '../ports.js';
import { localPrincipal, type Principal } from '../security/principal.js';
import { rangeReadable } from '../security/readable-keys.js';
import { encoded } from '../server/single-call.js';
import type { CallContext, NodeServices, Session } from '../transport.js';

export interface LocalClientPorts extends Pick<NodePorts, 'clock' | 'timers' | 'random'> {
  readonly services: Pick<NodeServices, 'kv' | 'cluster'>;
}

export interface LocalCaller {
  readonly principal: Principal | undefined;
  /** Refuses every write before it reaches the node, as if the user had no permission for it. */
  readonly isReadOnly: boolean;
}

export function localClient(caller: LocalCaller, ports: LocalClientPorts): KvClient {
  const { clock, timers, random } = ports;
  const transport = { connect: () => connect(caller, ports) };
  return new KvClient(
    'localhost:1',
    { routing: false, hedging: false },
    { transport, clock, timers, random },
  );
}

function connect(
  caller: LocalCaller,
  { services: { kv, cluster }, timers }: LocalClientPorts,
): ClientConnection {
  const { principal = localPrincipal } = caller;
  const sessions = new Set<Session>();

  const unary =
    <Request, Response>(call: (request: Request, context: CallContext) => Promise<Response>) =>
    async (request: Request, { signal, timeoutMs }: CallOptions): Promise<Response> => {
      // A node that holds all keys itself answers without I/O, so a long listing would keep its clients waiting.
      await nextTurn(timers);
      const metadata = new Map(timeoutMs ? [[timeoutMetadataKey, String(Math.ceil(timeoutMs))]] : []);
      return call(request, { principal, signal, metadata }).catch((error: unknown) => {
        throw toKvError(error);
      });
    };

  function exchange(batch: readonly Operation[], sink: ExchangeSink) {
    const awaited = new Set(batch.keys());
    const receive = ({ results }: SessionResponse): void => {
      for (const result of results) if (awaited.delete(result.id)) sink.onResult(result.id, result);
      sink.onResultsEnd();
      if (awaited.size === 0) sessions.delete(session);
    };
    const session = kv.session({ principal, emit: (message) => receive(SessionResponse.decode(message)) });
    sessions.add(session);
    const numbered = batch.map((operation, id) => ({ ...operation, id }));
    const { operations = [], refused = [] } = Object.groupBy(numbered, ({ get }) =>
      caller.isReadOnly && get === undefined ? 'refused' : 'operations',
    );
    session.receive(encoded(SessionRequest, { operations, cancelled: [] }));
    if (refused.length > 0)
      timers.nextTurn(() => receive({ results: refused.map(({ id }) => ({ id, error: writeRefusal })) }));
    return { cancel: (index: number) => void awaited.delete(index) };
  }

  return {
    exchange,
    range: unary(async (request, context) => {
      // Listing the queues ends with a refused range for most users. The node would count each as a client's error.
      await rangeReadable(principal.identity(), request as never, () => Promise.resolve(noEntries));
      // The node's answer has views of its own memory, which only the encoder may read.
      return RangeResponse.decode(encoded(RangeResponse, await kv.range(request, context)));
    }),
    scan: () => {
      throw new KvError('unimplemented', 'the console makes no scans');
    },
    describe: unary(cluster.describe),
    status: unary(cluster.status),
    check: unary(cluster.check),
    close: () => {
      for (const session of sessions) session.close();
    },
  };
}

const noEntries = { entries: [], rest: undefined };

const writeRefusal = kvErrorToMessage(
  new KvError('permission-denied', 'this client only reads', { outcome: 'not-applied' }),
);
