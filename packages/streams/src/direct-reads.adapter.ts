/** Reads sockets past Node's readable stream, which allocates 64 KiB for each read. */
import { type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';

/** All sockets read into this buffer, and what has arrived is copied out at once. */
const buffer = new Uint8Array(64 * 1024);

/** Returns a socket's `onread` option. `onData` gets bytes that are never overwritten. */
export function directReads(onData: (chunk: Buffer) => void): OnReadOpts {
  // Bun leaves `buffer` empty, and passes one of its own.
  const callback = (bytes: number, filled: Uint8Array): boolean => {
    const chunk = Buffer.allocUnsafe(bytes);
    chunk.set(new Uint8Array(filled.buffer, filled.byteOffset, bytes));
    onData(chunk);
    return true;
  };
  return { buffer, callback };
}

/**
 * Returns the socket to use in place of an accepted one. It passes its bytes to `onData`.
 *
 * Node offers `onread` only for new sockets, so the handle moves to a new one, as it does when a socket is sent to a child process.
 * A TLS socket, and one of a runtime without such a handle, is read as a stream.
 */
export function withDirectReads(accepted: Socket, onData: (chunk: Buffer) => void): Socket {
  const owner = accepted as Socket & { _handle?: { useUserBuffer?: unknown } | null };
  const handle = owner._handle;
  if ('encrypted' in accepted || handle?.useUserBuffer === undefined) return accepted.on('data', onData);
  owner._handle = null;
  accepted.destroy();
  const socket = new Socket({ handle, onread: directReads(onData) } as SocketConstructorOpts);
  return socket.on('error', () => undefined); // `close` follows an error.
}
