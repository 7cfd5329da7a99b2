/**
 * A TCP proxy that can harm each direction of each connection by itself. Like nginx's `stream`, it closes a connection as soon as
 * one end has closed its half.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { createSeededRandom, type SeededRandom, ticking } from '@kv/testing';

export const faults = ['delay', 'split', 'silence', 'reset', 'half-close'] as const;
export type Fault = (typeof faults)[number];

export interface Relayed {
  readonly requests: Direction;
  readonly answers: Direction;
}

export interface Relay {
  readonly port: number;
  /** All connections so far, in the order of their arrival. */
  readonly connections: Relayed[];
  /** Called before a chunk is passed on, so a fault that begins here hits that chunk. */
  onChunk(connection: Relayed, chunk: Buffer): void;
  /** Returns the port that a new connection is passed to. With `undefined` the relay leaves the connection alone. */
  route(socket: Socket): number | undefined;
  close(): void;
}

export async function startRelay(target: number, seed = 1): Promise<Relay> {
  const random = createSeededRandom(seed);
  const options = { host: '127.0.0.1', allowHalfOpen: true, noDelay: true };
  const sockets: Socket[] = [];
  const server = createServer(options, (caller) => {
    sockets.push(caller.on('error', () => undefined));
    const port = relay.route(caller);
    if (port === undefined) return;
    const node = connect({ ...options, port });
    sockets.push(node.on('error', () => undefined));
    for (const socket of [caller, node])
      socket.on('data', (chunk: Buffer) => relay.onChunk(connection, chunk));
    const connection = {
      requests: new Direction(caller, node, random),
      answers: new Direction(node, caller, random),
    };
    relay.connections.push(connection);
  });
  await once(server.listen(0, options.host), 'listening');
  const relay: Relay = {
    port: (server.address() as AddressInfo).port,
    connections: [],
    onChunk: () => undefined,
    route: () => target,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
  return relay;
}

export function silence({ requests, answers }: Relayed): void {
  requests.begin('silence');
  answers.begin('silence');
}

class Direction {
  readonly from: Socket;
  readonly to: Socket;
  readonly #random: SeededRandom;
  #fault: Fault | undefined;
  #queue = Promise.resolve();

  constructor(from: Socket, to: Socket, random: SeededRandom) {
    this.from = from;
    this.to = to;
    this.#random = random;
    const close = (): void =>
      this.#inOrder(() => {
        to.destroySoon();
        from.destroy();
      });
    from.on('data', (chunk: Buffer) => this.#inOrder(() => this.#pass(chunk)));
    from.on('end', close).on('close', close);
  }

  begin(fault: Fault): void {
    this.#fault = fault;
    if (fault === 'half-close') this.to.end();
    if (fault === 'reset' && this.to.writable) this.to.resetAndDestroy();
  }

  #inOrder(act: () => Promise<void> | void): void {
    if (this.#fault === 'silence' || this.#fault === 'half-close') return;
    const due = this.#fault === 'delay' ? ticking.sleep(10 + this.#random.below(20)) : undefined;
    this.#queue = this.#queue.then(() => due).then(act);
  }

  async #pass(chunk: Buffer): Promise<void> {
    for (let at = 0; at < chunk.length && this.to.writable;) {
      // The pieces are short at first, so that they cut the prefixes of messages and the headers of records.
      const end = this.#fault === 'split' ? at + 1 + this.#random.below(4 + 4 * at) : chunk.length;
      this.to.write(chunk.subarray(at, end));
      at = end;
      if (at < chunk.length) await nextTurn();
    }
  }
}
