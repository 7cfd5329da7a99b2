/**
 * Finds out what listens on a port that has failed to answer as a node. The failed attempt does not tell: HTTP/2 keeps the bytes
 * that it cannot parse to itself, and a Redis gateway hangs up without a word, just as a TLS port and a dead forwarded port do.
 */
import type { Socket } from 'node:net';
import { connect as connectTls, TLSSocket } from 'node:tls';

import {
  type Credentials,
  dial,
  isDistrusted,
  isOtherProtocol,
  serverNameOf,
  speaksNoTls,
  unref,
} from './dial.adapter.js';
import type { Endpoint } from './endpoint.js';

/** A Redis server answers this command, and an HTTP server refuses it with a status line. It changes nothing at either. */
const ping = '*1\r\n$4\r\nPING\r\n';

const advice = "use a node's gRPC port, which is 50051 by default";

/** Returns a sentence for an error message, or `undefined` if the port does not give itself away. It sends no token. */
export async function identifyPort(
  endpoint: Endpoint,
  credentials: Credentials,
  signal: AbortSignal,
): Promise<string | undefined> {
  const plain = serverOf((await ask(dial(endpoint, {}), signal)).answer);
  if (plain !== undefined || signal.aborted) return plain;
  const { host, port } = endpoint;
  const hasTls = credentials.tls !== undefined;
  const socket = hasTls
    ? dial(endpoint, credentials)
    : connectTls({ host, port, servername: serverNameOf(host) });
  const { answer, isOpen = false, error } = await ask(socket, signal);
  const speaksTls = isOpen || isDistrusted(error);
  if (speaksTls)
    return serverOf(answer) ?? (hasTls ? undefined : 'it needs TLS, but was called in plain text');
  if (speaksNoTls(error)) return hasTls ? undefined : `it answers neither in gRPC nor in TLS; ${advice}`;
  return isOtherProtocol(error)
    ? 'it closes connections without an answer (is it a forwarded port without a node behind it?)'
    : undefined;
}

function serverOf(answer = ''): string | undefined {
  if (answer.startsWith('HTTP/1.')) return `it is an HTTP/1 server, such as a node's console; ${advice}`;
  return /^(\+PONG|-[A-Z]+ )/.test(answer) ? `it is a Redis server or gateway; ${advice}` : undefined;
}

interface Reaction {
  answer?: string;
  error?: Error;
  isOpen?: boolean;
}

function ask(socket: Socket, signal: AbortSignal): Promise<Reaction> {
  const reaction: Reaction = {};
  const hangUp = (): void => void socket.destroy();
  signal.addEventListener('abort', hangUp);
  unref(socket);
  // A write during the handshake would fail first, and hide the handshake's own error.
  socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => {
    reaction.isOpen = true;
    socket.write(ping);
  });
  socket.on('error', (error) => (reaction.error = error));
  socket.once('data', (bytes: Buffer) => {
    reaction.answer = bytes.toString('latin1', 0, 32);
    hangUp();
  });
  return new Promise((resolve) => socket.once('close', () => resolve(reaction)));
}
