import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

import type { Accepted } from './acceptor.adapter.js';
import { helloPrefix } from './frame-socket.js';
import { ServedFrameSocket } from './served-frame-socket.adapter.js';
import type { RemoteEnd } from './served-method.js';

/** A call that may get a frame socket. */
export interface FrameTaker {
  readonly remote: RemoteEnd;
  /** Members limit their own calls, so one connection may have a socket for each. A client's connection gets only one. */
  readonly isMember: boolean;
  takeFrameSocket(frameSocket: ServedFrameSocket): void;
}

/** The node's side of setting up frame sockets (`frame-socket.ts`). A token is a secret that admits one socket to one call. */
export class FrameOffers {
  /** The number of open frame sockets. */
  sockets = 0;
  readonly #takers = new Map<string, FrameTaker>();
  readonly #clientsWithSocket = new WeakSet<RemoteEnd>();

  /** Returns the token, which is valid until it is used or withdrawn. */
  offer(taker: FrameTaker): string {
    const token = randomUUID();
    this.#takers.set(token, taker);
    return token;
  }

  withdraw(token: string): void {
    this.#takers.delete(token);
  }

  /** Looks at the first bytes of a connection. It hands a frame socket to its call, and any other connection to `onOther`. */
  sort(connection: Accepted, onOther: () => void): void {
    const { socket } = connection;
    socket.once('readable', () => {
      const first = socket.read() as Buffer | null;
      if (first === null) return; // The connection has ended.
      if (first[0] === helloPrefix.charCodeAt(0)) this.#claim(connection, first.toString('latin1'));
      else {
        socket.unshift(first);
        onOther();
      }
    });
  }

  /** A hello that arrives in pieces is refused like a wrong one, and its call goes on by gRPC. */
  #claim({ socket, remote, entry }: Accepted, hello: string): void {
    const token = hello.startsWith(helloPrefix) ? hello.slice(helloPrefix.length) : '';
    const taker = this.#takers.get(token);
    this.withdraw(token);
    if (
      taker === undefined ||
      !isEquallySecure(remote, taker.remote) ||
      this.#clientsWithSocket.has(taker.remote)
    ) {
      socket.destroy();
      return;
    }
    if (!taker.isMember) this.#clientsWithSocket.add(taker.remote);
    // From now on the socket counts as a part of its call's connection.
    entry.closed();
    this.sockets += 1;
    const frameSocket = new ServedFrameSocket(socket);
    taker.takeFrameSocket(frameSocket);
    frameSocket.socket.once('close', () => {
      this.sockets -= 1;
      this.#clientsWithSocket.delete(taker.remote);
    });
  }
}

/** The call was admitted with its connection's TLS and client certificate, so its socket has to show as much. */
function isEquallySecure(socket: RemoteEnd, call: RemoteEnd): boolean {
  return socket.isEncrypted === call.isEncrypted && isDeepStrictEqual(socket.certificate, call.certificate);
}
