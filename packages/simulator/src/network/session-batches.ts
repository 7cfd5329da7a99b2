import type { ClientConnection, Exchange, ExchangeSink } from '@kv/client';
import { type Operation, type OperationResult, SessionRequest, SessionResponse } from '@kv/proto';

import { asBuffer } from './bytes.js';
import { clientFailure } from './client-failure.js';
import type { Connection, OwnCall } from './connection.js';
import { costsMs } from './cpu-costs.js';
import { isUpdateCall } from './rpc.js';
import { requestOf, responseOf, sessionPath } from './serve-session.js';

export interface Ways {
  readonly connection: Connection;
  /** Sees each request before it leaves. */
  readonly onRequest?: ((method: string, request: unknown) => void) | undefined;
  /** Sees each response, together with its request, before the client does. */
  readonly onResponse?: ((method: string, response: unknown, request: unknown) => void) | undefined;
}

/** Sends each batch as a call of its own, so that network faults hit single batches. The node may answer a call with several messages. */
export function sessionBatches(ways: Ways): ClientConnection['exchange'] {
  return (operations, sink) => new SimulatedExchange(operations, sink, ways);
}

const noMetadata: ReadonlyMap<string, string> = new Map();

class SimulatedExchange implements Exchange {
  readonly #sink: ExchangeSink;
  readonly #ways: Ways;
  readonly #call: OwnCall;
  /** The indexes of the operations that have been answered or cancelled. */
  readonly #settled = new Set<number>();
  readonly #requests: readonly unknown[];

  constructor(operations: readonly Operation[], sink: ExchangeSink, ways: Ways) {
    this.#sink = sink;
    this.#ways = ways;
    this.#requests = operations.map((operation, index) => {
      operation.id = index;
      const { method, request } = requestOf(operation);
      ways.onRequest?.(method, request);
      return request;
    });
    ways.connection.owner.cpu?.spend(costsMs.message + operations.length * costsMs.clientStep);
    this.#call = ways.connection.call({
      method: sessionPath,
      request: encoded({ operations: [...operations], cancelled: [] }),
      metadata: noMetadata,
      hasUpdates: operations.some((operation) => isUpdateCall(requestOf(operation).method)),
      onReply: (response) => this.#arrived(SessionResponse.decode(asBuffer(response)).results),
      onEnd: () => undefined,
      onFailure: (failure) => sink.onFailure(clientFailure(failure)),
    });
  }

  cancel(index: number): void {
    if (this.#settled.has(index)) return;
    this.#settled.add(index);
    if (this.#settled.size === this.#requests.length) this.#call.cancel();
    else this.#call.tell(encoded({ operations: [], cancelled: [index] }));
  }

  #arrived(results: readonly OperationResult[]): void {
    this.#ways.connection.owner.cpu?.spend(costsMs.message + results.length * costsMs.clientStep);
    for (const result of results) {
      if (this.#settled.has(result.id)) continue;
      this.#settled.add(result.id);
      const answer = responseOf(result);
      if (answer !== undefined) {
        this.#ways.onResponse?.(answer.method, answer.response, this.#requests[result.id]);
      }
      this.#sink.onResult(result.id, result);
    }
    this.#sink.onResultsEnd();
  }
}

function encoded(request: SessionRequest): Uint8Array {
  return SessionRequest.encode(request).finish();
}
