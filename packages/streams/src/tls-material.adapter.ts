import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';

import { KvError } from '@kv/errors';

export interface Pem {
  /** The option or file that it came from, for messages. */
  readonly name: string;
  readonly text: string;
}

/** Certificates and a key that are known to fit together. */
export interface TlsMaterial {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
  /** One's own. */
  readonly certificate: X509Certificate | undefined;
}

/**
 * Checks each part first: OpenSSL's errors name no file, and it takes any text for an empty list of authorities.
 *
 * @throws KvError `invalid-argument`
 */
export function tlsMaterialOf({
  cert,
  key,
  ca,
}: Readonly<Record<'cert' | 'key' | 'ca', Pem | undefined>>): TlsMaterial {
  if (cert !== undefined && key === undefined) throw refused(cert, 'a certificate needs its key as well');
  if (key !== undefined && cert === undefined) throw refused(key, 'a key needs its certificate as well');
  if (ca !== undefined) firstCertificate(ca);
  const certificate = cert && firstCertificate(cert);
  if (key !== undefined && certificate?.checkPrivateKey(privateKey(key)) === false) {
    throw refused(key, `this is not the key of ${cert!.name}`);
  }
  const options = { cert: cert?.text, key: key?.text, ca: ca?.text, minVersion: 'TLSv1.2' } as const;
  try {
    return { options, context: createSecureContext(options), certificate };
  } catch (cause) {
    throw refused(cert ?? { name: 'TLS' }, (cause as Error).message, cause);
  }
}

/** Reads all of them, so that a bundle that is half written is refused. */
function firstCertificate(pem: Pem): X509Certificate {
  const begin = '-----BEGIN CERTIFICATE-----';
  const [, first = '', ...others] = pem.text.split(begin);
  try {
    return [first, ...others].map((rest) => new X509Certificate(begin + rest))[0]!;
  } catch (cause) {
    throw refused(pem, `expected whole certificates in PEM form (${begin})`, cause);
  }
}

function privateKey(pem: Pem): KeyObject {
  try {
    return createPrivateKey({ key: pem.text, passphrase: '' });
  } catch (cause) {
    throw refused(pem, 'expected a private key in PEM form, without a passphrase', cause);
  }
}

function refused({ name }: Pick<Pem, 'name'>, problem: string, cause?: unknown): KvError {
  return new KvError('invalid-argument', `${name}: ${problem}`, { cause });
}
