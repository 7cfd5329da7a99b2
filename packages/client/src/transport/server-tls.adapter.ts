import { type Pem, tlsMaterialOf } from '@kv/streams';

/** A server's certificate, key and certificate authorities, as PEM text. */
export interface ServerPems {
  readonly cert: string;
  readonly key: string;
  /** The authorities that sign the certificates of the server's clients. */
  readonly ca?: string | undefined;
}

/**
 * Checks the certificate, key and authorities of a server as a node checks its own, and returns them in the layout that OpenSSL reads.
 * Node's `tls` takes an empty key or a damaged authority without an error, and then turns every client away.
 *
 * @param names what an error calls each part, such as its flag
 * @throws KvError `invalid-argument`
 */
export function checkedServerTls(
  tls: ServerPems,
  names: Readonly<Record<keyof ServerPems, string>>,
): ServerPems {
  const pemOf = (part: keyof ServerPems): Pem | undefined =>
    tls[part] === undefined ? undefined : { name: names[part], text: tls[part] };
  const parts = { cert: pemOf('cert'), key: pemOf('key'), ca: pemOf('ca') };
  const { cert, key, ca } = tlsMaterialOf(parts, { purpose: 'server' }).options;
  return { cert, key, ca } as ServerPems;
}
