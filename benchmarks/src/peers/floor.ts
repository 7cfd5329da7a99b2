/**
 * The floor: the simplest Node.js programs that have this store's messages and syncs when a client awaits each operation. They store
 * nothing that could be read, and check nothing. So no store with this protocol can be much faster on Node.
 *
 * An operation sends one message to each of two servers, which echo it. They echo a put once it is synced to a file, and the first of
 * them passes it on to the third server a moment later.
 */
import { once } from 'node:events';
import { connect, type OnReadOpts, type Socket } from 'node:net';
import { join } from 'node:path';

import { findFreePorts } from '@kv/local-cluster';

import { listens, startProgram } from './program.js';
import type { OpenConnection, Servers } from './system.js';

/** The first byte of a message is its kind. A leading put goes to the first of the two servers. */
export const kinds = { get: 0, put: 1, leadingPut: 2 } as const;
export const servers = 3;

const messageBytes = 128;
/** This store's client also moves on to the next pair of nodes after so many operations. */
const operationsPerPair = 128;

export async function startFloor(): Promise<Servers> {
  const firstPort = await findFreePorts(servers);
  const ports = Array.from({ length: servers }, (_, index) => firstPort + index);
  const main = join(import.meta.dirname, 'floor-server.js');
  const { stop } = await startProgram(process.execPath, {
    count: servers,
    // A server is the first of the pair that it forms with the next one, so the third is two places on.
    argumentsOf: (index, directory) => [
      main,
      directory,
      `${ports[index]}`,
      `${ports[(index + 2) % servers]}`,
    ],
    isReady: async () => (await Promise.all(ports.map(listens))).every(Boolean),
  });
  return { endpoints: ports.map((port) => `127.0.0.1:${port}`), stop };
}

let connections = 0;

/** The connection takes one operation at a time. */
export const openFloor: OpenConnection = async (endpoints) => {
  let missingEchoes = 0;
  let resolve: (done: true) => void;
  const onEcho = (): void => {
    missingEchoes -= 1;
    if (missingEchoes === 0) resolve(true);
  };
  const sockets = endpoints.map((endpoint) => connectTo(Number(endpoint.split(':')[1]), onEcho));
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  let operations = operationsPerPair * connections++;
  const operationOf = (firstKind: number, secondKind: number) => {
    const [first, second] = [Buffer.alloc(messageBytes, firstKind), Buffer.alloc(messageBytes, secondKind)];
    return (): Promise<true> => {
      const pair = Math.floor(operations++ / operationsPerPair);
      missingEchoes = 2;
      sockets[pair % servers]!.write(first);
      sockets[(pair + 1) % servers]!.write(second);
      return new Promise((done) => (resolve = done));
    };
  };
  return {
    get: operationOf(kinds.get, kinds.get),
    put: operationOf(kinds.leadingPut, kinds.put),
    close: () => {
      for (const socket of sockets) socket.destroy();
      return Promise.resolve();
    },
  };
};

export function connectTo(port: number, onData: (bytes: Uint8Array) => void): Socket {
  return connect({ host: '127.0.0.1', port, noDelay: true, onread: reading(onData) });
}

/** Reads past Node's readable stream, as this store does. The next read overwrites the bytes. */
export function reading(onData: (bytes: Uint8Array) => void): OnReadOpts {
  const buffer = new Uint8Array(65_536);
  return {
    buffer,
    callback(bytes) {
      onData(buffer.subarray(0, bytes));
      return true;
    },
  };
}
