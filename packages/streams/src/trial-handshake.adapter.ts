import { Duplex } from 'node:stream';
import { checkServerIdentity, connect, type TLSSocket } from 'node:tls';

import { createTlsServer } from './acceptor.adapter.js';
import { serverNameOf } from './dial.adapter.js';
import type { TlsMaterial } from './tls-material.adapter.js';

/** OpenSSL's reason for each role in which a certificate is not trusted. */
export interface Distrust {
  readonly asServer: string | undefined;
  readonly asClient: string | undefined;
}

/**
 * Returns why a peer with the same authorities would distrust this end's certificate. It makes a handshake with itself in memory,
 * because Node offers OpenSSL's full check of a chain (signatures, path length, name constraints, key usage) in no other way.
 */
export async function trialHandshake(material: TlsMaterial): Promise<Distrust> {
  const [near, far] = socketPair();
  const server = createTlsServer(material, { requestCert: true });
  const client = connect({
    socket: near,
    secureContext: material.context,
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  const verdict = (socket: TLSSocket): string | undefined =>
    socket.authorized ? undefined : String(socket.authorizationError);
  try {
    return await new Promise<Distrust>((resolve) => {
      const failed = ({ message }: Error): void => resolve({ asServer: message, asClient: message });
      client.on('error', failed);
      server.on('tlsClientError', failed);
      // In TLS 1.3 the client finishes first, so both verdicts are known here.
      server.on('secureConnection', (served) => {
        resolve({ asServer: verdict(client), asClient: verdict(served) });
      });
      server.emit('connection', far);
    });
  } finally {
    for (const stream of [client, near, far]) stream.destroy();
  }
}

/** Returns why callers of this host would refuse the certificate, or `undefined` if it names the host. */
export function nameProblem({ certificate }: TlsMaterial, host: string): string | undefined {
  return (
    certificate && checkServerIdentity(serverNameOf(host) ?? host, certificate.toLegacyObject())?.message
  );
}

function socketPair(): readonly [Duplex, Duplex] {
  const end = (other: () => Duplex): Duplex =>
    new Duplex({
      read: () => undefined,
      write(chunk, _, done) {
        queueMicrotask(() => {
          other().push(chunk);
          done();
        });
      },
    });
  const near: Duplex = end(() => far);
  const far: Duplex = end(() => near);
  return [near, far];
}
