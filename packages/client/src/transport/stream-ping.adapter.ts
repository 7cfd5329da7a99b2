/**
 * Pings a `Session` stream with an operation that asks for nothing. Nodes of every release refuse it at once,
 * and do not count it.
 */
import { Operation } from '@kv/proto';
import type { MessageStream } from '@kv/streams';

import type { GrpcSession, SessionExchange } from './grpc-session.adapter.js';
import type { Exchange, ExchangeSink, StreamPing } from './transport.js';

export interface Spare {
  readonly session: GrpcSession;
  /** Makes the spare the session of all later batches. */
  adopt(): void;
  close(): void;
}

export interface GrpcStreamPingPorts {
  createSpare(): Spare;
  connectSpare(): Spare;
}

/** gRPC's status `UNAVAILABLE`. */
const silent = { status: 14, details: 'the stream was replaced, because its node was silent or cut off' };

export class GrpcStreamPing implements StreamPing {
  readonly #ports: GrpcStreamPingPorts;
  readonly #ping: SessionExchange;
  readonly #bytesBefore: number;
  #hasEnded = false;
  #spare: (Spare & { readonly ping: SessionExchange }) | undefined;

  constructor(session: GrpcSession, ports: GrpcStreamPingPorts) {
    this.#ports = ports;
    this.#ping = ping(session, { onFailure: () => (this.#hasEnded = true) });
    this.#bytesBefore = bytesOf(this.#ping.stream);
  }

  get isAnswered(): boolean {
    return this.#hasEnded || bytesOf(this.#ping.stream) > this.#bytesBefore;
  }

  openSpare(onAnswer: () => void): void {
    this.#closeSpare();
    const spare = this.#ports.createSpare();
    this.#spare = { ...spare, ping: ping(spare.session, { onResult: onAnswer }) };
  }

  askSpare(operations: readonly Operation[], sink: ExchangeSink): Exchange {
    this.#closeSpare();
    const spare = this.#ports.connectSpare();
    this.#spare = { ...spare, ping: spare.session.exchange(operations, sink) };
    return this.#spare.ping;
  }

  changeOver(): void {
    this.#spare!.adopt();
    this.#spare = undefined;
    this.#ping.stream?.close(silent);
  }

  close(): void {
    this.#ping.cancel(0);
    this.#closeSpare();
  }

  #closeSpare(): void {
    if (this.#spare === undefined) return;
    const spare = this.#spare;
    this.#spare = undefined;
    spare.ping.stream?.close(silent);
    spare.ping.cancel(0);
    spare.close();
  }
}

export function ping(session: GrpcSession, { onResult = ignore, onFailure = ignore }): SessionExchange {
  return session.exchange([Operation.create()], { onResult, onResultsEnd: ignore, onFailure });
}

function bytesOf(stream: MessageStream | undefined): number {
  return stream?.receivedBytes ?? 0;
}

function ignore(): void {}
