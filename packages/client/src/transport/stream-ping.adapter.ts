/**
 * Pings a `Session` stream with an operation that asks for nothing. Nodes of every release refuse it at once,
 * and do not count it.
 */
import { Operation } from '@kv/proto';
import type { MessageStream } from '@kv/streams';

import type { GrpcSession, SessionExchange } from './grpc-session.adapter.js';
import type { StreamPing } from './transport.js';

export interface GrpcStreamPingPorts {
  createSpare(): GrpcSession;
  /** Makes the spare the session of all later batches. */
  adopt(spare: GrpcSession): void;
}

/** gRPC's status `UNAVAILABLE`. */
const silent = { status: 14, details: 'the stream to the node fell silent' };

export class GrpcStreamPing implements StreamPing {
  readonly #session: GrpcSession;
  readonly #ports: GrpcStreamPingPorts;
  readonly #ping: SessionExchange;
  readonly #bytesBefore: number;
  #hasEnded = false;
  #spare: { readonly session: GrpcSession; readonly ping: SessionExchange } | undefined;

  constructor(session: GrpcSession, ports: GrpcStreamPingPorts) {
    this.#session = session;
    this.#ports = ports;
    this.#ping = ping(session, { onFailure: () => (this.#hasEnded = true) });
    this.#bytesBefore = bytesOf(this.#ping.stream);
  }

  get isAnswered(): boolean {
    return this.#hasEnded || bytesOf(this.#ping.stream) > this.#bytesBefore;
  }

  openSpare(onAnswer: () => void): void {
    this.#closeSpare();
    const session = this.#ports.createSpare();
    this.#spare = { session, ping: ping(session, { onResult: onAnswer }) };
  }

  changeOver(): void {
    this.#ports.adopt(this.#spare!.session);
    this.#spare = undefined;
    // The session may have opened a further stream on a new connection meanwhile. That one still answers its
    // batches.
    this.#session.finish();
    this.#ping.stream?.close(silent);
  }

  close(): void {
    this.#ping.cancel(0);
    this.#closeSpare();
  }

  #closeSpare(): void {
    if (this.#spare === undefined) return;
    const { session, ping } = this.#spare;
    this.#spare = undefined;
    ping.stream?.close(silent);
    ping.cancel(0);
    session.finish();
  }
}

export function ping(session: GrpcSession, { onResult = ignore, onFailure = ignore }): SessionExchange {
  return session.exchange([Operation.create()], { onResult, onResultsEnd: ignore, onFailure });
}

function bytesOf(stream: MessageStream | undefined): number {
  return stream?.receivedBytes ?? 0;
}

function ignore(): void {}
